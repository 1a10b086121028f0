# Runs in place of the filters of a locked account. For a path that does not exist, Sieve would search the home.
keep;
