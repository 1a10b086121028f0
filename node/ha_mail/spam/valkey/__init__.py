"""What Valkey and Sentinel leave to the operator: safe starts, clean stops, membership, and routing to the primary.

The Sentinels alone choose the primary. decisions.py has the rules by which a server adopts their choice.
"""
