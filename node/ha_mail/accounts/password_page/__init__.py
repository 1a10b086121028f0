"""The page on which users change their password: service.py serves page.py, and change.py does the work."""
