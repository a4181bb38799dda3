#!/usr/bin/env python3
"""Brings the roles and bindings of bootstrap.txt to those of another release of Kubernetes.

    bootstrap.py SOURCES

SOURCES is a checkout of k8s.io/kubernetes, whose tests list them all. What is known keeps its place, which is that of
the measured writes of a real server; what is new comes last. Priority levels and flow schemas stay as they are.
"""

import pathlib
import sys

import yaml

TEXT = pathlib.Path(__file__).with_name("bootstrap.txt")
LISTS = "plugin/pkg/auth/authorizer/rbac/bootstrappolicy/testdata"
GROUP = "rbac.authorization.k8s.io/"
FILES = {
    "ClusterRole": ["cluster-roles", "controller-roles"],
    "ClusterRoleBinding": ["cluster-role-bindings", "controller-role-bindings"],
    "Role": ["namespace-roles"],
    "RoleBinding": ["namespace-role-bindings"],
}


def role(item):
    selectors = item.get("aggregationRule", {}).get("clusterRoleSelectors", [])
    parts = [f"@{label.removeprefix(GROUP)}" for selector in selectors for label in selector["matchLabels"]]
    parts += [f"+{label.removeprefix(GROUP)}" for label in item["metadata"]["labels"] if label.startswith(GROUP)]
    for rule in item.get("rules") or []:
        fields = [rule.get(name) for name in ["verbs", "apiGroups", "resources", "resourceNames", "nonResourceURLs"]]
        parts.append(" ".join(",".join(value or "-" for value in field) for field in fields if field))
    return "; ".join(parts)


def binding(item):
    name, kind = item["metadata"]["name"], item["kind"].removesuffix("Binding")
    subjects = [f"{own['kind']}:{own.get('namespace', '')}/{own['name']}" for own in item.get("subjects") or []]
    words = [f"{item['roleRef']['kind']}/{item['roleRef']['name']}", *subjects]
    usual = [f"{kind}/{name}", f"ServiceAccount:kube-system/{name.rsplit(':', 1)[-1]}"]
    return "" if words == usual else " ".join(words)


def section(kind, known, sources):
    lines = {}
    for file in FILES[kind]:
        for item in yaml.safe_load((sources / LISTS / f"{file}.yaml").read_text())["items"]:
            name = "/".join(filter(None, [item["metadata"].get("namespace"), item["metadata"]["name"]]))
            lines[name] = f"{name} {binding(item) if kind.endswith('Binding') else role(item)}".strip()
    known = [line.split(" ", 1)[0] for line in known]
    return [lines[name] for name in known if name in lines] + [lines[name] for name in lines if name not in known]


def main():
    sources, text = pathlib.Path(sys.argv[1]), []
    for part in TEXT.read_text().removeprefix("# ").split("\n# "):
        kind, *known = part.strip().split("\n")
        text += [f"# {kind}", *(section(kind, known, sources) if kind in FILES else known)]
    TEXT.write_text("\n".join(text) + "\n")


main()
