"""The age of a file. Its time of change would make an old file young as soon as a test writes to it."""

from contextlib import suppress
from os import fsencode, stat_result

# From statx(2), which Python does not offer.
_AT_FDCWD, _AT_SYMLINK_NOFOLLOW, _STATX_BTIME = -100, 0x100, 0x800
_STATX_BYTES, _MASK_AND_BIRTH = 256, "=I76xqI"


def born_at_ms(path: str, status: stat_result) -> float:
    with suppress(ImportError, AttributeError, OSError):
        import ctypes
        import struct

        found = ctypes.create_string_buffer(_STATX_BYTES)
        ctypes.CDLL(None).statx(_AT_FDCWD, fsencode(path), _AT_SYMLINK_NOFOLLOW, _STATX_BTIME, found)
        mask, seconds, nanoseconds = struct.unpack_from(_MASK_AND_BIRTH, found)
        if mask & _STATX_BTIME:
            return float(seconds * 1000 + nanoseconds / 1e6)
    return getattr(status, "st_birthtime", status.st_mtime) * 1000
