"""Reads the metrics of a harness.broker.Broker."""
import urllib.request


def metric(broker, name, **labels):
    """The sum of the series of that name which have these labels; there must be one."""
    with urllib.request.urlopen(f"{broker.admin}/metrics", timeout=20) as page:
        rows = [line.rsplit(" ", 1) for line in page.read().decode().splitlines() if not line.startswith("#")]
    values = [float(value) for series, value in rows
              if series.partition("{")[0] == name and all(f'{key}="{text}"' in series for key, text in labels.items())]
    assert values, f"{broker.name} has no series {name} {labels}"
    return sum(values)
