"""Simulated time for Netmiko, the dialects and the simulated firewalls.

Every sleep and timeout keeps its value, but no process waits for it. Two rules make the result independent of CPU load:

- Time advances only when a client sleeps (`clock`).
- A client continues after a write only when the simulator has nothing left to do (`client`, `line`).

`startup/sitecustomize.py` applies the same to the processes of a playbook run. Ansible's own delays remain real.
"""
