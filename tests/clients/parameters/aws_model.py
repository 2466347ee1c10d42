"""The parameters of AWS's operations, from the installed botocore."""

import botocore.session

PLACES = {"querystring": "query:{}", "header": "header:{}", "headers": "header:{}*"}


def wire_name(protocol, name, shape):
    given = shape.serialization
    if protocol == "ec2":
        name = given.get("queryName") or given.get("name", name)
        return name[0].upper() + name[1:]
    return name if protocol == "json" else given.get("name", name)


def leaves(protocol, shape, wire, path, around=()):
    """The scalars and maps of scalars at or below a shape. XML's attributes are left out."""
    if shape.type_name == "list":
        if protocol == "rest-xml" and not shape.serialization.get("flattened"):
            wire += (shape.member.serialization.get("name", "member"),)
        yield from leaves(protocol, shape.member, wire, path, around)
    elif shape.type_name == "structure" and shape.members and shape.name not in around:
        for name, member in shape.members.items():
            if not member.serialization.get("xmlAttribute"):
                yield from leaves(protocol, member, (*wire, wire_name(protocol, name, member)), (*path, name),
                                  (*around, shape.name))
    elif wire:
        yield "body:" + ".".join(wire), path


def parameters(protocol, shape):
    for name, member in shape.members.items() if shape else ():
        location = member.serialization.get("location")
        on_wire = wire_name(protocol, name, member)
        if location in PLACES:
            yield PLACES[location].format(on_wire if location == "querystring" else on_wire.lower()), (name,)
        elif location is None:
            yield from leaves(protocol, member, () if name == shape.serialization.get("payload") else (on_wire,),
                              (name,))


def described(service, operations=None):
    """{operation: {name on the wire: the path of boto3's argument}}"""
    model = botocore.session.get_session().get_service_model(service)
    return {name: dict(parameters(model.protocol, model.operation_model(name).input_shape))
            for name in model.operation_names if operations is None or name in operations}
