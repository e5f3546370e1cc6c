"""Takes routes and uncaught errors from web frameworks, whichever client calls them. So the tool knows `/cards/7/spend`
as the endpoint `/cards/{id}/spend`, and gets the stack behind a 500.
"""

import re


def template_of(match: re.Match[str], params: dict[str, str]) -> str:
    """Returns the matched text with `{name}` for each outermost parameter, and adds their values to `params`."""
    names = {number: name for name, number in match.re.groupindex.items()}
    template, position = "", 0
    for number in sorted(names) or range(1, match.re.groups + 1):
        if match.start(number) >= position:
            name = names.get(number, f"arg{len(params) + 1}")
            params[name] = match[number]
            template += f"{match.string[position : match.start(number)]}{{{name}}}"
            position = match.end(number)
    return template + match.string[position : match.end()]
