#!/bin/sh
# Usage: sh reload.sh MAIN_PID
# The signal returns at once, and the old workers answer until the main process has read everything.
main=$1
old=$(pgrep --parent "$main")
kill -HUP "$main" || exit
for _ in $(seq 600); do
    ! pgrep --parent "$main" | grep -qvxF "$old" || exit 0
    [ -e "/proc/$main" ] || exit 0 # it is restarted, with the new files
    sleep 0.2
done
echo 'rspamd has started no new worker within 120 s.' >&2
exit 1
