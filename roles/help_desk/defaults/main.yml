help_desk_packages: [python3-argon2, python3-passlib, python3-psycopg2]
help_desk_staff: []
help_desk_checks: {}
help_desk_directory_port: 5432
