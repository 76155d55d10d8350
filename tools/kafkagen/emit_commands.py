"""The headers that list all commands of a directory, so that no such list is kept by hand.

Only dispatch.h includes the commands' own headers; the others are cheap enough to include anywhere.
"""

from cpp import Profile, include_of
from emit_tables import GENERATED
from model import WATCHED_CHANGES, SchemaFile
from names import snake


def headers(files: list[SchemaFile], profile: Profile) -> dict[str, str]:
    """Returns the text of each header by its path below the output directory."""
    commands = sorted((f for f in files if f.kind == "command"), key=lambda f: f.key or 0)
    texts = {"kind.h": _kind(commands, profile), "dispatch.h": _dispatch(commands, profile)}
    if profile.name == "state":
        texts["folds.h"] = _folds(commands)
    return {f"{profile.directory}/{name}": text for name, text in texts.items()}


def _kind(commands: list[SchemaFile], profile: Profile) -> str:
    rows = "\n".join(f"  {snake(f.name)} = {f.key}," for f in commands)
    cases = "\n".join(f'    case CommandKind::{snake(f.name)}: return "{snake(f.name)}";' for f in commands)
    predicates = "\n".join(_predicate(commands, subject) for subject in WATCHED_CHANGES)
    return f"""{GENERATED}
#pragma once

#include <cstdint>
#include <string_view>

namespace {profile.namespace} {{

/// The number of a command type in an entry. A number read from an entry may be none of these.
enum class CommandKind : std::uint16_t {{
{rows}
}};

/// Returns the name for logs and metrics, which is empty for an unknown number.
constexpr std::string_view to_string(CommandKind kind) {{
  switch (kind) {{
{cases}
  }}
  return {{}};
}}

{predicates}
}}  // namespace {profile.namespace}
"""


def _predicate(commands: list[SchemaFile], subject: str) -> str:
    cases = "".join(f"    case {f.key}: return true;  // {f.name}\n" for f in commands if subject in f.watched_changes)
    return f"""/// Whether a command of this type {WATCHED_CHANGES[subject]}.
constexpr bool changes_{subject}(std::uint16_t type) {{
  switch (type) {{
{cases}    default: return false;
  }}
}}
"""


def _dispatch(commands: list[SchemaFile], profile: Profile) -> str:
    includes = "\n".join(sorted(f'#include "{include_of(profile, f.name)}"' for f in commands))
    cases = "\n".join(f"    case {f.name}::kType: visit({f.name}{{}}); return true;" for f in commands)
    return f"""{GENERATED}
// This header includes every command, so keep it out of other headers.
#pragma once

#include <cstdint>

{includes}

namespace {profile.namespace} {{

/// Calls `visit` with a command of the given type that holds its defaults, ready to be decoded into.
/// Returns false, and calls nothing, if the type is unknown.
template <class Visit>
bool dispatch(std::uint16_t type, Visit&& visit) {{
  switch (type) {{
{cases}
    default: return false;
  }}
}}

}}  // namespace {profile.namespace}
"""


def _folds(commands: list[SchemaFile]) -> str:
    structs = "\n".join(f"struct {f.name};" for f in commands)
    folds = "\n".join(f"void fold(FoldContext& context, const command::{f.name}& command, Verdict& verdict);" for f in commands)
    return f"""{GENERATED}
// Declares the fold function of each command. They are defined by hand; see state/fold.h.
#pragma once

namespace weir::state {{

namespace command {{
{structs}
}}  // namespace command

struct FoldContext;
struct Verdict;

{folds}

}}  // namespace weir::state
"""
