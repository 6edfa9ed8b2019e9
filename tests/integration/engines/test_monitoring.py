"""Each folder problems/*/monitoring, against promtool and against a real Prometheus."""

import contextlib
import itertools
import json
import re
import shutil
import socket
import subprocess
import urllib.parse
import urllib.request

import pytest
from program import HANG, ROOT, check_refused, listing, need, read_until, wait_for

BUILT = {one["name"] for one in listing("list")["problems"] if one["available"]}
MONITORED = sorted(BUILT & {one.parent.name for one in ROOT.glob("problems/*/monitoring")})
ENGINES = {"cache": "redis", "service": "etcd"}
LOOPBACK = re.compile(r"127\.0\.0\.1:\d+")
GRID_WIDTH = 24
pytestmark = pytest.mark.parametrize("problem", MONITORED)


def file_of(problem, name):
    return ROOT / "problems" / problem / "monitoring" / name


def dashboard_of(problem):
    return json.loads(file_of(problem, "dashboard.json").read_text())


def expressions_of(problem):
    """As Grafana would send them."""
    targets = [one for panel in dashboard_of(problem)["panels"] for one in panel["targets"]]
    assert targets
    return [one["expr"].replace("$__rate_interval", "10s") for one in targets]


def promtool(*words, page=""):
    need("prometheus")
    ran = subprocess.run(
        ["promtool", *words], input=page, capture_output=True, text=True, timeout=HANG, check=False
    )
    assert ran.returncode == 0, ran.stdout + ran.stderr
    return ran.stdout


def fetch(address, path):
    without_proxy = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with without_proxy.open(f"http://{address}{path}", timeout=HANG) as answer:
        return answer.read().decode()


def start_run(dsys, problem):
    """The process, and the address of its metrics."""
    need("prometheus")
    need(ENGINES[problem])
    process = dsys.start(f"{problem} demo --metrics 0")
    head = read_until(process, "Metrics, while it runs:")
    assert "Scenario on-call" in head
    return process, LOOPBACK.search(head.splitlines()[-1])[0]


def counters_in(page):
    rows = re.findall(r"^(\w+_(?:total|bucket|count|sum)(?:{.*})?) (\S+)$", page, re.MULTILINE)
    return {series: float(value) for series, value in rows}


@contextlib.contextmanager
def prometheus(problem, target, folder):
    """One with the problem's own files, but for their target. Gives the function that asks it."""
    config = file_of(problem, "prometheus.yml").read_text()
    (folder / "prometheus.yml").write_text(LOOPBACK.sub(target, config))
    shutil.copy(file_of(problem, "alerts.yml"), folder)
    words = ["--config.file=prometheus.yml", "--storage.tsdb.path=series"]
    server = subprocess.Popen(
        ["prometheus", *words, "--web.listen-address=127.0.0.1:0"],
        cwd=folder,
        stderr=subprocess.PIPE,
        text=True,
    )
    try:
        said = ""
        while "Listening on" not in said or "Server is ready" not in said:
            line = server.stderr.readline()
            assert line, said
            said += line
        address = LOOPBACK.search(said.split("Listening on")[1])[0]

        def ask(expression):
            answer = fetch(address, "/api/v1/query?query=" + urllib.parse.quote(expression))
            return [one for one in json.loads(answer)["data"]["result"] if one["value"][1] != "NaN"]

        yield ask
    finally:
        server.kill()
        server.communicate()


def wait_for_result(ask, expression, run):
    """It must come while the run goes on."""

    def look():
        assert run.poll() is None, expression
        return ask(expression)

    return wait_for(look)


def test_promtool_takes_the_configuration_and_each_alert_passes_a_test(problem):
    assert "1 rule files found" in promtool("check", "config", file_of(problem, "prometheus.yml"))
    promtool("check", "rules", "--lint-fatal", file_of(problem, "alerts.yml"))
    promtool("test", "rules", file_of(problem, "alerts_test.yml"))
    alerts = set(re.findall(r"alert: (\w+)", file_of(problem, "alerts.yml").read_text()))
    tested = set(re.findall(r"alertname: (\w+)", file_of(problem, "alerts_test.yml").read_text()))
    assert alerts == tested != set()


def test_the_reading_names_the_port_that_is_scraped(problem):
    config = file_of(problem, "prometheus.yml").read_text()
    (port,) = re.findall(r"targets:[^#]*?127\.0\.0\.1:(\d+)", config)
    assert f"--metrics {port}" in (ROOT / "problems" / problem / "README.md").read_text()


def test_promtool_takes_each_expression_of_the_dashboard(problem, tmp_path):
    rules = [{"record": f"panel:{i}", "expr": one} for i, one in enumerate(expressions_of(problem))]
    (tmp_path / "rules.yml").write_text(json.dumps({"groups": [{"name": "all", "rules": rules}]}))
    assert f"{len(rules)} rules found" in promtool("check", "rules", tmp_path / "rules.yml")


def test_the_dashboard_is_well_formed(problem):
    dashboard = dashboard_of(problem)
    assert dashboard.get("id") is None  # Grafana gives it one
    assert dashboard["title"] and dashboard["schemaVersion"] and 8 <= len(dashboard["uid"]) <= 40
    (variable,) = dashboard["templating"]["list"]
    assert (variable["type"], variable["query"]) == ("datasource", "prometheus")
    panels = dashboard["panels"]
    assert len({one["id"] for one in panels}) == len(panels)
    cells = []
    for panel in panels:
        assert panel["title"] and panel["type"]
        assert panel["datasource"] == {"type": "prometheus", "uid": f"${{{variable['name']}}}"}
        assert len({one["refId"] for one in panel["targets"]}) == len(panel["targets"]) > 0
        left, top, width, height = (panel["gridPos"][one] for one in "xywh")
        assert 0 <= left < left + width <= GRID_WIDTH and 0 <= top < top + height
        cells += itertools.product(range(left, left + width), range(top, top + height))
    assert len(set(cells)) == len(cells)


def test_a_prometheus_that_scrapes_a_run_has_something_for_each_panel(dsys, problem):
    run, address = start_run(dsys, problem)
    with prometheus(problem, address, dsys.folder) as ask:
        before = counters_in(fetch(address, "/metrics"))
        for expression in expressions_of(problem):
            wait_for_result(ask, expression, run)
    page = fetch(address, "/metrics")
    promtool("check", "metrics", page=page)
    after = counters_in(page)
    assert after != before
    assert [series for series, value in before.items() if after[series] < value] == []


@pytest.mark.long
def test_an_alert_fires_on_call_and_no_counter_ever_falls(dsys, problem):
    run, address = start_run(dsys, problem)
    with prometheus(problem, address, dsys.folder) as ask:
        wait_for_result(ask, 'ALERTS{alertstate="firing"}', run)
        names = {series.split("{")[0] for series in counters_in(fetch(address, "/metrics"))}
        story, _ = run.communicate(timeout=HANG)
        assert run.returncode == 0, story
        assert {one["value"][1] for name in names for one in ask(f"resets({name}[1h])")} == {"0"}


def test_a_port_that_is_taken_is_one_line(dsys, problem):
    need(ENGINES[problem])
    with socket.create_server(("127.0.0.1", 0)) as taken:
        port = taken.getsockname()[1]
        ran = dsys.run(f"{problem} demo --metrics {port}")
    check_refused(ran, 2, f"--metrics {port}: this port cannot be had")
