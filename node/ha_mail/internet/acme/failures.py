"""What the error output of uacme 1.7.6 means. The error types are those of RFC 8555, section 6.7."""

import re

# Let's Encrypt gives one pending order to all nodes that ask for the same names, and only one can finalize it.
_LOST_ORDER = re.compile(r"order status \((processing|valid)\)|error:orderNotReady")
# Another node has started, completed or failed a shared challenge. A new order shows which.
_SHARED_CHALLENGE = re.compile(r"failed to start challenge|no challenge completed|(auth|order) status \(")
# Only steps before the issuance: a later retry would use up another of the week's certificates.
_EARLY_STEP = re.compile(r"failed to (fetch new nonce|retrieve account|create new order|retrieve auth|poll challenge)")
_CA_FAULTS = ("serverInternal", "badNonce")
_VALIDATION = re.compile(r"challenge \S+ failed with status|(auth|order) status \(invalid\)")


def _error_type(output: str) -> str:
    found = re.search(r"urn:ietf:params:acme:error:(\w+)", output)
    return found[1] if found else ""


def is_lost_order(output: str) -> bool:
    """Whether another node has finalized the order."""
    return bool(_LOST_ORDER.search(output))


def is_transient(output: str) -> bool:
    """Whether another attempt at once can succeed, and costs none of the CA's limits that the next one would not."""
    error_type = _error_type(output)
    if error_type == "rateLimited":
        return False
    if is_lost_order(output) or _SHARED_CHALLENGE.search(output):
        return True
    return bool(_EARLY_STEP.search(output)) and error_type in ("", *_CA_FAULTS)


def _detail(output: str) -> str:
    found = re.search(r'"detail": "((?:[^"\\]|\\.)*)"', output)
    return found[1].replace('\\"', '"') if found else ""


def unvalidated_names(output: str, names: list[str]) -> list[str]:
    """The names that the CA's report of a failed validation mentions. uacme itself prints only the challenge's URL."""
    words = {word.strip(".") for word in re.findall(r"[-.\w]+", _detail(output))}
    return [name for name in names if name in words] if _VALIDATION.search(output) else []


def describe(output: str, names: list[str]) -> str:
    """The reason, and what to do about it."""
    return f"the order failed ({_detail(output) or output[-400:]}). {_advice(output, names)}"


def _advice(output: str, names: list[str]) -> str:
    error_type = _error_type(output)
    if is_lost_order(output):
        return "Other nodes were given the same order and completed it first; the next run orders again."
    if error_type == "rateLimited":
        return "The CA is busy or one of its rate limits is reached; wait, and do not force an order."
    if error_type == "caa":
        return "Expected CAA records that allow this CA; run mail.ha.check_dns."
    if _VALIDATION.search(output) and error_type not in _CA_FAULTS:
        return f"Expected {', '.join(names)} to lead to port 80 of the load balancers; run mail.ha.check_dns."
    if error_type in ("", *_CA_FAULTS):
        return "Expected the CA to complete it; if this repeats, check the CA's status and outbound HTTPS."
    return "Expected the CA to accept the account, the key and the names; check mail_acme_directory and the names."
