DOCUMENTATION:
  name: dovecot_password
  short_description: Hash a password in one of Dovecot's schemes
  version_added: 0.1.0
  author: ha-mail
  description:
    - Returns C({SCHEME}hash), the form that Dovecot's passdb takes.
    - Without O(stored) or O(salt) the result is different each time. Give one of them if the result is written on every run.
  positional: scheme
  options:
    _input:
      description: The password in clear.
      type: str
      required: true
    scheme:
      description: Dovecot's name of the scheme.
      type: str
      default: ARGON2ID
      choices: [ARGON2ID, ARGON2I, BLF-CRYPT, SHA512-CRYPT, SHA256-CRYPT, PBKDF2, SSHA512, SSHA256]
    stored:
      description: The present hash. It is returned unchanged if it belongs to the password and is not weaker than wanted.
      type: str
    salt:
      description: Text of at least 8 characters, different for each account. The same salt gives the same hash.
      type: str
    memory:
      description: Argon2 only. Memory in KiB; 7168 unless given.
      type: int
    time:
      description: Argon2 only. Passes over the memory; 5 unless given.
      type: int
    parallelism:
      description: Argon2 only. Lanes; 1 unless given.
      type: int
    rounds:
      description: Rounds of the other schemes (BLF-CRYPT takes the logarithm, 8 unless given; the others 50000).
      type: int

EXAMPLES: |
  # a hash that stays the same from run to run
  password_hash: "{{ password | mail.ha.dovecot_password(stored=present_hash | default('')) }}"
  # another scheme and cost
  password_hash: "{{ password | mail.ha.dovecot_password('BLF-CRYPT', rounds=10, salt=salts[address]) }}"

RETURN:
  _value:
    description: C({SCHEME}hash).
    type: str
    sample: "{BLF-CRYPT}$2b$10$..."
