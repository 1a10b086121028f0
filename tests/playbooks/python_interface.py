"""The public Python names of an earlier checkout, read from its source, and which of them no longer work."""

import ast
import importlib
import inspect

from interface import load

COLLECTION = "ansible_collections.mail.ha"


def modules(root):
    """``{import path: source}``, including the paths that the checkout redirects."""
    top = root / "collections" / COLLECTION.replace(".", "/")
    found = {
        ".".join([COLLECTION, *path.relative_to(top).with_suffix("").parts]).removesuffix(".__init__"): path.read_text()
        for path in top.glob("plugins/*_utils/**/*.py")
    }
    redirections = load(top / "meta/runtime.yml").get("import_redirection", {})
    return found | {name: found[entry["redirect"]] for name, entry in redirections.items()}


def definitions(body):
    for node in body:
        if isinstance(node, ast.FunctionDef | ast.ClassDef):
            yield node.name, node
        elif isinstance(node, ast.Assign | ast.AnnAssign):
            for target in node.targets if isinstance(node, ast.Assign) else [node.target]:
                yield from ((one.id, node) for one in ast.walk(target) if isinstance(one, ast.Name))


def accepts(function, old):
    """Whether the shortest and the longest old call, by position and by keyword, reach the same parameters."""
    signature = inspect.signature(function)
    names = [argument.arg for argument in old.args]
    keywords = [argument.arg for argument in old.kwonlyargs]
    required = names[: len(names) - len(old.defaults)]
    required += [name for name, default in zip(keywords, old.kw_defaults, strict=True) if default is None]
    try:
        signature.bind(**dict.fromkeys(required))
        signature.bind(*names, *["more"] * bool(old.vararg), **dict.fromkeys(keywords + ["more"] * bool(old.kwarg)))
    except TypeError:
        return False
    return list(signature.parameters)[: len(names)] == names


def lost(body, owner, place):
    """One sentence for each public definition that a module or class no longer offers."""
    for name, node in definitions(body):
        if name.startswith("_") and name != "__init__":
            continue
        value = inspect.getattr_static(owner, name, None)
        value = getattr(value, "__func__", value)
        if not hasattr(owner, name) and name not in getattr(owner, "__annotations__", ()):
            yield f"{place}.{name} is gone"
        elif isinstance(node, ast.ClassDef):
            yield from lost(node.body, value, f"{place}.{name}")
        elif isinstance(node, ast.FunctionDef) and callable(value):
            forms = getattr(value, "forms", [value])
            if not any(accepts(form, node.args) for form in forms):
                yield f"{place}.{name} no longer accepts ({ast.unparse(node.args)})"


def breaks(root):
    for name, source in modules(root).items():
        try:
            yield from lost(ast.parse(source).body, importlib.import_module(name), name)
        except ImportError as error:
            yield f"{name} cannot be imported: {error}"
