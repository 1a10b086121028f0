<?php

/**
 * Joins Roundcube to the cluster: role webmail's README describes the behaviour.
 *
 * Roundcube's user name is the id of the mailbox, not the address. The hooks put in the real login and its seat.
 */
class ha_mail extends rcube_plugin
{
    private const COOKIE = '__Host-ha_mail_session';
    private const COOKIE_KEY = 'ha_mail_cookie_key';
    private const LONGEST_SESSION_SECONDS = 24 * 3600;
    // What another node needs to continue a session.
    private const CARRIED = [
        'user_id', 'username', 'password', 'login_time', 'storage_host', 'storage_port', 'storage_ssl', 'auth_secret',
        'request_token', 'language', 'timezone', 'imap_namespace', 'imap_delimiter', 'imap_list_conf', 'ha_mail',
    ];
    // No mailbox has this id.
    private const UNKNOWN = 'unknown';

    private ?array $login = null;

    /** Before Roundcube reads the user from the session. */
    public function onload()
    {
        $app = rcmail::get_instance();
        $app->session_init();
        if (!session_id() || !empty($_SESSION['user_id']) || !is_string($_COOKIE[self::COOKIE] ?? null)) {
            return;
        }
        $carried = json_decode((string) $app->decrypt($_COOKIE[self::COOKIE], self::COOKIE_KEY), true);
        if (is_array($carried) && hash_equals($carried['id'], session_id())) {
            $_SESSION = $carried['session'];
        }
    }

    public function init()
    {
        $hooks = [
            'startup', 'authenticate', 'user_create', 'login_after', 'session_destroy', 'storage_connect',
            'smtp_connect', 'managesieve_connect', 'message_ready',
        ];
        foreach ($hooks as $hook) {
            $this->add_hook($hook, [$this, $hook]);
        }
    }

    /** A row of the directory; null if there is none, and false if no database answers. */
    private function row(string $query, string ...$values): array|false|null
    {
        $database = rcmail::get_instance()->get_dbh();
        $result = $database->query($query, ...$values);
        return $result === false || $database->is_error($result) ? false : ($database->fetch_assoc($result) ?: null);
    }

    /** What the directory says about ADDRESS or MAILBOX*MEMBER, with the results of row(). */
    private function look_up(string $name, string $selector): array|false|null
    {
        $names = explode('*', $name, 2);
        $query = 'SELECT * FROM mail.webmail_login(?, ?)';
        $owner = $person = $this->row($query, end($names), $selector);
        if ($person && count($names) == 2) {
            $owner = $this->row("{$query} WHERE mail.webmail_rights(?, ?) IS NOT NULL", $names[0], '', ...$names);
        }
        if (!$owner) {
            return $owner;
        }
        $join = fn ($field) => $owner[$field] . (count($names) == 2 ? "*{$person[$field]}" : '');
        return [
            'user' => $join('mailbox'), 'name' => $join('account'), 'selector' => $selector,
            'address' => $owner['account'], 'sender_login' => $person['account'],
            'fingerprint' => $person['fingerprint'],
            'seat' => ['address' => $owner['seat_address'], 'fqdn' => $owner['seat_host']],
        ];
    }

    /** Contacts need no IMAP login, so a lock, a new password or a new owner has to end the session here. */
    public function startup(array $args): array
    {
        $app = rcmail::get_instance();
        $before = empty($_SESSION['user_id']) ? null : $_SESSION['ha_mail'];
        $now = $before ? $this->look_up($before['name'], $before['selector']) : null;
        // The login form itself needs no database, so the health check asks for this.
        if ($now === false || isset($_GET['_check']) && $this->row('SELECT 1 FROM users LIMIT 1') === false) {
            rcmail::raise_error(['code' => 603, 'message' => 'No database of the directory answers'], true, true);
        }
        if (!$before) {
            return $args;
        }
        // After a restore of the directory, the number of a user may have become another one's.
        if (!$now || $now['user'] !== $before['user'] || $now['user'] !== ($app->user->data['username'] ?? null)
            || $now['fingerprint'] !== $before['fingerprint']
            || time() - $_SESSION['login_time'] > self::LONGEST_SESSION_SECONDS
        ) {
            $app->kill_session();
            $_REQUEST['_err'] = 'session';
            return ['task' => 'login', 'action' => ''] + $args;
        }
        $_SESSION['ha_mail'] = $now;
        return $args;
    }

    public function authenticate(array $args): array
    {
        $names = array_map(
            fn ($name) => mb_strtolower(rcube_utils::idn_to_ascii(trim($name)) ?: $name),
            explode('*', $args['user'], 2)
        );
        $name = implode('*', $names);
        $found = $this->look_up($name, preg_match('/^hm-[a-z]+-/', $args['pass'], $match) ? $match[0] : '');
        if ($found === false) {
            return ['abort' => true, 'error' => rcmail::ERROR_STORAGE] + $args;
        }
        // Dovecot refuses an unknown name like a wrong password, and the login guard counts it.
        $seats = rcmail::get_instance()->config->get('ha_mail_seats');
        $this->login = $found ?? ['user' => self::UNKNOWN, 'name' => $name, 'seat' => $seats[array_rand($seats)]];
        return ['user' => $this->login['user']] + $args;
    }

    public function user_create(array $args): array
    {
        if ($this->login['user'] === self::UNKNOWN) {
            return ['abort' => true] + $args;
        }
        $address = $this->login['address'];
        return ['user_name' => $address, 'user_email' => $address, 'preferences' => ['ha_mail_address' => $address]]
            + $args;
    }

    public function login_after(array $args): array
    {
        $app = rcmail::get_instance();
        $_SESSION['ha_mail'] = $this->login;
        $app->get_request_token();
        $carried = ['id' => session_id(), 'session' => array_intersect_key($_SESSION, array_flip(self::CARRIED))];
        $this->set_cookie($app->encrypt(json_encode($carried), self::COOKIE_KEY));
        $this->follow_rename($app->user, $this->login['address']);
        $app->gc_temp();
        return $args;
    }

    /** Roundcube would leave out an attachment whose upload has expired, and report success. */
    public function message_ready(array $args): array
    {
        $id = rcube_utils::get_input_string('_id', rcube_utils::INPUT_GPC);
        foreach ($_SESSION["compose_data_{$id}"]['attachments'] ?? [] as $attachment) {
            if (isset($attachment['path']) && !is_readable($attachment['path'])) {
                $output = rcmail::get_instance()->output;
                $output->show_message('An attachment has expired. Remove the files and attach them again.', 'error');
                $output->send('iframe');
            }
        }
        return $args;
    }

    private function follow_rename(rcube_user $user, string $address): void
    {
        $former = $user->get_prefs()['ha_mail_address'] ?? $address;
        if ($former === $address) {
            return;
        }
        foreach ($user->list_identities() as $identity) {
            if (strcasecmp($identity['email'], $former) == 0) {
                $user->update_identity($identity['identity_id'], ['email' => $address]);
            }
        }
        // Without a database leader this fails too, so the next login tries again.
        $user->save_prefs(['ha_mail_address' => $address], true);
    }

    public function session_destroy(array $args): array
    {
        $this->set_cookie('');
        return $args;
    }

    private function set_cookie(string $value): void
    {
        setcookie(self::COOKIE, $value, ['path' => '/', 'secure' => true, 'httponly' => true, 'samesite' => 'Lax']);
    }

    /** The login name, the seat's address as a host of a URL, and how to verify its certificate. */
    private function destination(): array
    {
        ['name' => $name, 'seat' => $seat] = $this->login ?? $_SESSION['ha_mail'];
        $host = str_contains($seat['address'], ':') ? "[{$seat['address']}]" : $seat['address'];
        return [$name, $host, ['ssl' => ['cafile' => '/etc/ha-mail/tls/ca.crt', 'peer_name' => $seat['fqdn']]]];
    }

    public function storage_connect(array $args): array
    {
        [$args['user'], $args['host'], $args['socket_options']] = $this->destination();
        $args['preauth_ident'] = ['x-originating-ip' => $_SERVER['REMOTE_ADDR']];
        return $args;
    }

    public function managesieve_connect(array $args): array
    {
        [$args['user'], $host, $args['socket_options']] = $this->destination();
        $args['host'] = "tls://{$host}:" . rcmail::get_instance()->config->get('ha_mail_sieve_port');
        return $args;
    }

    public function smtp_connect(array $args): array
    {
        return ['smtp_user' => $_SESSION['ha_mail']['sender_login']] + $args;
    }
}
