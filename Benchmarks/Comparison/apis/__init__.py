"""Imitations of the clouds' APIs for the group `clouds`. They follow the vendors, but check no credentials."""
