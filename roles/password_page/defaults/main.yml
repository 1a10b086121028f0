password_page_packages: [python3-argon2, python3-passlib, python3-psycopg2]
password_page_minimum_length: 12
password_page_directory_port: 5432
