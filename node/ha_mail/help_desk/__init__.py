"""The command ha-mail. cli parses, commands/ decides, and cluster asks node/ on every mail server.

Staff without root reach cli through ssh_command and node/service.
"""
