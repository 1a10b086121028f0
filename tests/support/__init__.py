"""What tests share. A test imports from here, never from another test."""

import pathlib

ROOT = pathlib.Path(__file__).resolve().parents[2]
