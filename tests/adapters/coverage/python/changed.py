"""A comment at the end of a line names the function that the adapter has to tell there."""

SQUARES = [one * one for one in range(3)]


def start():  # start
    """Stays the docstring."""


def plain():  # plain
    return 1


async def waiting():  # waiting
    return 1


SHORT = [lambda: 1]  # short


def generator():  # generator
    yield 1


class Card:
    @classmethod  # method
    def method(cls):  # method
        return 1


def hot(count):  # hot
    return count + 1


def later():  # later
    return 1


def unused():  # unused
    return 1
