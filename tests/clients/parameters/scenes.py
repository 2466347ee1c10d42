"""Makes the probes of the disk APIs from scenes, which are written as text.

A call is an operation and its fields: `NAME=VALUE` in the body, `?NAME=VALUE` in the query, `@name=VALUE` as a header.
`{volume}` in a value is a resource that all calls share, `{new_volume}` one of this run alone, `{name}` a new name, and
`{uuid}` a new UUID.
"""

import dataclasses
import functools
import shlex
import uuid

from parameters.check import Failure, Probe


@dataclasses.dataclass(frozen=True)
class Scene:
    call: str
    changes: str = ""  # one probe for each field; `FIELD!CODE` if its effect is that error
    look: str = ""  # a call that shows the effect on `{made}`; if it repeats `call`, it has the change too
    usual_errors: tuple = ()  # codes that count as results, for a call that cannot be made to succeed

    @property
    def operation(self):
        return self.call.split()[0]


def name_in_table(field):
    if place := {"?": "query:", "@": "header:"}.get(field[0]):
        return place + field[1:]
    return "body:" + ".".join(part for part in field.split(".") if not part.isdigit())


def field_of(name):
    place, _, field = name.partition(":")
    return {"query": "?", "header": "@", "body": ""}[place] + field


def by_place(fields):
    """The query, the headers and the body."""
    query, headers = ({name[1:]: value for name, value in fields.items() if name[0] == mark} for mark in "?@")
    return query, headers, {name: value for name, value in fields.items() if name[0] not in "?@"}


class Run(dict):
    """The values of one run's placeholders, each made at its first use."""

    def __init__(self, stage):
        super().__init__(stage.shared, name="new" + uuid.uuid4().hex[:12], uuid=str(uuid.uuid4()))
        self.stage = stage

    def __missing__(self, key):
        self[key] = self.stage.make(key.removeprefix("new_"))
        if not key.startswith("new_"):
            self.stage.shared[key] = self[key]
        return self[key]

    def attempt(self, call):
        operation, *words = shlex.split(call)
        fields = dict(word.split("=", 1) for word in words)
        return self.stage.send(operation, {name: value.format_map(self) for name, value in fields.items()})

    def call(self, call):
        answer = self.attempt(call)
        assert not isinstance(answer, Failure), (call, answer)
        return answer


class Stage:
    """A client of one API, and the resources that its scenes need."""
    recipes = {}  # kind: the call that makes one, and calls that prepare it

    def __init__(self):
        self.shared = {}
        self.controls = {}

    def send(self, operation, fields):
        """The answer as text, once its work has ended, or a Failure."""
        raise NotImplementedError

    def made(self, answer):
        """What names the resource in the answer."""
        raise NotImplementedError

    def steady(self, answers):
        """The text without what differs from run to run."""
        raise NotImplementedError

    def call(self, call):
        return Run(self).call(call)

    def make(self, kind):
        run = Run(self)
        first, *others = self.recipes[kind]
        run["made"] = self.made(run.call(first))
        for call in others:
            run.call(call)
        return run["made"]

    def play(self, scene, change):
        run = Run(self)
        answer = run.attempt(f"{scene.call} {change}")
        if isinstance(answer, Failure):
            return answer.code if answer.code in scene.usual_errors else answer
        run["made"] = self.made(answer)
        if scene.look:
            seen = run.attempt(f"{scene.look} {change}" if scene.look == scene.call else scene.look)
            answer += seen.code if isinstance(seen, Failure) else seen
        return self.steady(answer.replace(run["name"], "NAME").replace(run["uuid"], "UUID"))

    def result(self, scene, change):
        """All probes of a scene share two runs without a change."""
        if change:
            return self.play(scene, change)
        controls = self.controls.setdefault(scene, [])
        if len(controls) < 2:
            controls.append(self.play(scene, ""))
        return controls[-1]

    def probes(self, scenes):
        for scene in scenes:
            for word in shlex.split(scene.changes):
                change, _, error = word.partition("!")
                yield Probe(scene.operation, name_in_table(change.split("=")[0]), functools.partial(self.result, scene),
                            shlex.quote(change), error=error)


def with_other_entries(scenes, table, spell):
    """Gives each operation's first scene a change for each entry that is not served and that no scene changes.
    spell(field) makes that change."""
    seen = {(scene.operation, table.find(scene.operation, name_in_table(change.split("=")[0])))
            for scene in scenes for change in shlex.split(scene.changes)}
    for scene in scenes:
        entries = [entry for entry in table.operations.get(scene.operation, {}).values()
                   if entry.use not in ("served", "protocol") and (scene.operation, entry) not in seen]
        seen.update((scene.operation, entry) for entry in entries)
        changes = [spell(field_of(entry.name)) for entry in entries]
        yield dataclasses.replace(scene, changes=" ".join([scene.changes, *changes]))
