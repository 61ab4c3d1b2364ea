"""Compares two OpenAPI documents. Each operation becomes a set of facts, such as ("response 200", "exists")."""

METHODS = {"get", "put", "post", "delete", "options", "head", "patch"}
LIMITS = {"minimum", "maximum", "minLength", "maxLength", "minItems", "maxItems"}


def check_document(findings, old_document, new_document, name):
    current = operations(new_document)
    for route, old in operations(old_document).items():
        what = f"{name} API: {route}"
        findings.expect(route in current, f"{what} is gone")
        if route in current:
            check_losses(findings, old, current[route], what)
            check_additions(findings, old, current[route], what)
            check_restrictions(findings, old, current[route], what)


def check_losses(findings, old, new, what):
    for where, fact in sorted(old):
        # Requests may require less, and responses may have fewer types. Only JSON can contain null.
        may_go = fact == "required" if where.startswith("request") else fact.startswith("type ")
        may_go |= fact == "type null" and "json" not in where
        may_go |= fact.startswith("limit ")
        if fact == "exists" or not may_go and (where, "exists") in new:
            change = {"exists": "is gone", "required": "may now be missing"}.get(fact, f"has lost the {fact}")
            findings.expect((where, fact) in new, f"{what}: {where} {change}")


def check_additions(findings, old, new, what):
    old_kinds = {(where, fact.split()[0]) for where, fact in old}
    for where, fact in sorted(new - old):
        kind = fact.split()[0]
        if where.startswith("request"):
            # Old programs do not send the new optional object, or the new media type, that has this field.
            is_in_new_part = "$." in where and (where.rpartition(".")[0], "exists") not in old
            findings.expect(fact != "required" or is_in_new_part, f"{what}: {where} has become required")
        elif kind == "value" or kind == "type" and "json" in where:
            findings.expect((where, kind) not in old_kinds, f"{what}: {where} can now have the {fact}")
        elif kind == "variant":
            findings.expect((where, "exists") not in old, f"{what}: {where} can now have the {fact}")


def check_restrictions(findings, old, new, what):
    """Requests must accept all that they accepted, and responses must keep a type."""
    old_kinds, new_kinds = ({(where, fact.split()[0]) for where, fact in facts} for facts in (old, new))
    for where, kind in sorted(old_kinds - new_kinds):
        is_untyped = kind == "type" and where.startswith("response") and "json" in where and (where, "exists") in new
        findings.expect(not is_untyped, f"{what}: {where} can now have any type")
    for where, fact in sorted(new - old):
        if not where.startswith("request") or (where, "exists") not in old:
            continue
        kind, *rest = fact.split()
        if kind == "value":
            findings.expect((where, kind) in old_kinds, f"{what}: {where} now accepts only certain values")
        elif kind == "limit":
            # A limit that only the newer document mentions may always have existed.
            name, limit = rest[0], float(rest[1])
            for before in (float(f.split()[2]) for w, f in old if w == where and f.startswith(f"limit {name} ")):
                is_kept = limit >= before if name.startswith("max") else limit <= before
                findings.expect(is_kept, f"{what}: {where} has the tighter {name} {rest[1]}")


def operations(document):
    return {
        f"{method.upper()} {path}": set(operation_facts(document, operation))
        for path, item in document["paths"].items()
        for method, operation in item.items()
        if method in METHODS
    }


def operation_facts(document, operation):
    """Yields (place, fact), where each place begins with `request` or `response`."""
    for parameter in (resolved(document, parameter) for parameter in operation.get("parameters", [])):
        name = parameter["name"].lower() if parameter["in"] == "header" else parameter["name"]
        where = f"request {parameter['in']} {name}"
        yield from schema_facts(document, parameter.get("schema", {}), where)
        if parameter.get("required"):
            yield where, "required"
    body = resolved(document, operation.get("requestBody", {}))
    if body.get("required"):
        yield "request body", "required"
    for media_type, content in body.get("content", {}).items():
        yield from schema_facts(document, content.get("schema", {}), f"request body {media_type} $")
    for status, response in operation["responses"].items():
        response = resolved(document, response)
        yield f"response {status}", "exists"
        for name in response.get("headers", {}):
            yield f"response {status} header {name.lower()}", "exists"
        for media_type, content in response.get("content", {}).items():
            yield from schema_facts(document, content.get("schema", {}), f"response {status} {media_type} $")


def schema_facts(document, schema, where, parents=()):
    """Yields (place, fact) for a schema and everything in it."""
    if schema.get("$ref") in parents:
        return
    parents, schema = parents + ((schema["$ref"],) if "$ref" in schema else ()), resolved(document, schema)
    yield where, "exists"
    types = schema.get("type", [])
    for name in [types] if isinstance(types, str) else types:
        yield where, f"type {name}"
    for value in values_of(schema):
        yield where, f"value {value}"
    for name in LIMITS.intersection(schema):
        yield where, f"limit {name} {schema[name]}"
    # Variants need not have a tag, so they are counted.
    union = [resolved(document, part) for part in schema.get("oneOf", []) + schema.get("anyOf", [])]
    variants = [part for part in union if part.get("type") != "null" and not values_of(part)]
    for number in range(2, len(variants) + 1):
        yield where, f"variant {number}"
    for part in schema.get("allOf", []) + schema.get("oneOf", []) + schema.get("anyOf", []):
        yield from schema_facts(document, part, where, parents)
    for name, field in schema.get("properties", {}).items():
        yield from schema_facts(document, field, f"{where}.{name}", parents)
    for name in schema.get("required", []):
        yield f"{where}.{name}", "required"
    if "items" in schema:
        yield from schema_facts(document, schema["items"], f"{where}[]", parents)


def values_of(schema):
    return [schema["const"]] if "const" in schema else schema.get("enum", [])


def resolved(document, node):
    while "$ref" in node:
        names, node = node["$ref"].split("/")[1:], document
        for name in names:
            node = node[name]
    return node
