"""The parts of tools/new-site. They need only the standard library, so that it runs before tools/environment."""
