# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reads the accounts and aliases of another mail system from its files. No message repeats a cell: it may be secret."""
