"""Compute Engine's listings, in both of its orders."""

import functools
import urllib.parse

from emulated import call
from paging.listing import Entry, Listing

NAMES = ["b", "a-b", "a0", "a"]
ZONE, OTHER_ZONE = "zones/us-east1-b", "zones/europe-west1-b"
PATHS = {
    "zones.list": "zones", "regions.list": "regions", "snapshots.list": "global/snapshots",
    "images.list": "global/images", "zoneOperations.list": ZONE + "/operations",
    "globalOperations.list": "global/operations", "globalOperations.aggregatedList": "aggregated/operations",
    **{f"{kind}.list": f"{ZONE}/{kind}" for kind in ("disks", "diskTypes", "instances")},
    **{f"{kind}.aggregatedList": f"aggregated/{kind}" for kind in ("disks", "diskTypes", "instances")},
}


def make_listing(path, order, case, _random):
    project, kind = f"http://{case.listeners['gce']}/compute/v1/projects/p/", path.rpartition("/")[2]

    def send(method, path, body=None):
        status, answer = call(method, project + path, body)
        case.assertLess(status, 300, answer)
        return answer

    def entry_of(item, link="selfLink"):
        return Entry(item[link].partition("/projects/p/")[2])

    def page(query, token):
        found = send("GET", path + "?" + urllib.parse.urlencode({"maxResults": query.size, "orderBy": order,
                                                                 "pageToken": token or ""}))
        items = found.get("items", [])
        if isinstance(items, dict):
            items = [item for scope in items.values() for item in scope.get(kind, [])]
        return [*map(entry_of, items)], found.get("nextPageToken")

    operations = [send("POST", zone + "/disks", {"name": name, "sizeGb": 10})
                  for name in NAMES for zone in (ZONE, OTHER_ZONE)]
    if path.startswith("global/"):
        operations = [send("POST", "global/images" if kind == "images" else "global/snapshots",
                           {"name": name, "sourceDisk": f"{ZONE}/disks/{name}"}) for name in NAMES]
    if kind == "instances":
        for name in NAMES:
            case.server.run_verb("instance", "add", name)
    if kind not in ("disks", "snapshots", "images", "operations"):
        return Listing([], page)
    names = [entry_of(one, "selfLink" if kind == "operations" else "targetLink").name for one in operations]
    return Listing([name for name in names if name.startswith(path) or path.startswith("aggregated/")], page,
                   lambda entry: send("DELETE", entry.name))


LISTINGS = [("gce", method, functools.partial(make_listing, path, order))
            for method, path in PATHS.items() for order in ("name", "creationTimestamp desc")]
