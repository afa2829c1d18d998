"""refit_property.py PROMETHEUS FIRST_SEED COUNT: refit generated files beside deploy/app.yaml.

Nothing may change that `init` does not list, and a second refit must change nothing.
kubectl reads the values, so that a fault of our own parser cannot hide a change.
"""
import json
import random
import re
import subprocess
import sys
from pathlib import Path

FILE = Path('deploy/canary.yaml')
OTHERS = ['# Switched off:\n# kind: AlertProvider\n',
          'apiVersion: v1\nkind: ConfigMap\nmetadata: {generateName: notes-}\ndata:\n  a: &a "min: 99"  # größer\n  b: *a\n']


def canary(rng):
    metrics = [{'name': 'queue', 'query': 'max(queue_length)\n', 'thresholdRange': {'min': 99}},
               {'name': 'lag', 'query': 'max(lag)', 'thresholdRange': {'min': 99, 'max': 100}}]
    annotations = {'team': 'café', 'coalmine.dev/weight-by': 'pods', 'coalmine.dev/replicas': '10',
                   'coalmine.dev/series': 'old_total duration=old_seconds status=code'}
    for name, side, value in rng.sample([('success-rate', 'min', 99), ('duration', 'max', 100), ('mean-duration', 'max', 100)], rng.randint(1, 3)):
        metrics.append({'name': 'request-' + name, **rng.choice([{'threshold': value}] + 3 * [{'thresholdRange': {side: value}}])})
        if rng.random() < .6:
            annotations['coalmine.dev/judge.request-' + name] = 'threshold gather=30 max-wait=1h'
    rng.shuffle(metrics)
    steps = rng.choice([[50], [10, 50], [20, 40]])
    if steps == [50]:
        annotations['coalmine.dev/step-lengths'] = annotations['note'] = '50=2m'
    return {'apiVersion': 'flagger.app/v1beta1', 'kind': 'Canary', 'metadata': {'name': 'web', 'namespace': 'worse', 'annotations': annotations},
            'spec': {'provider': 'kubernetes', 'targetRef': {'apiVersion': 'apps/v1', 'kind': 'Deployment', 'name': 'web'}, 'service': {'port': 8080},
                     'analysis': {'interval': '1m', 'threshold': 3, 'stepWeights': steps, 'metrics': metrics}}}


class Writer:
    """Writes a value in a random style, with numbered comments, anchors, aliases and merges."""

    def __init__(self, rng):
        self.rng, self.anchors, self.count = rng, {}, 0

    def comment(self):
        self.count += 1
        return self.rng.choice(['', '', f" # it's note {self.count}.", f'   # [é, note {self.count}.'])

    def block(self, value, pad):
        entries = [(k + ':', v) for k, v in self.rng.sample(list(value.items()), len(value))] if isinstance(value, dict) else [('-', v) for v in value]
        text = ''
        for head, v in entries:
            above, rest = self.comment().strip(), self.value(v, pad, False)
            if head == '-' and re.match(r'\n +\w', rest):
                rest = rest[len(pad) + 2:]
            text += (f'\n{pad}{above}\n' if above else '') + pad + head + rest
        return text

    def value(self, value, pad, in_flow):
        rng, key = self.rng, json.dumps(value)
        end, anchor = '' if in_flow else self.comment() + '\n', ''
        if key in self.anchors and rng.random() < .7:
            return rng.choice([' *%s'] + [' {<<: *%s}'] * isinstance(value, dict)) % self.anchors[key] + end
        if key not in self.anchors and rng.random() < .4:
            self.anchors[key] = f'a{len(self.anchors)}'
            anchor = ' &' + self.anchors[key]
        if isinstance(value, (dict, list)) and not in_flow and rng.random() < .8:
            return anchor + end + self.block(value, pad + rng.choice(['  ', '    '] + [''] * isinstance(value, list)))
        if isinstance(value, dict):
            return anchor + ' {' + ', '.join(k + ':' + self.value(v, pad, True) for k, v in value.items()) + '}' + end
        if isinstance(value, list):
            return anchor + ' [' + ','.join(self.value(v, pad, True) for v in value) + ' ]' + end
        if isinstance(value, str) and not in_flow and rng.random() < .2:
            return f'{anchor} {rng.choice("|>")}{"-" * (value == value.strip())}{end}{pad}  {value.strip()}\n'
        is_plain = isinstance(value, str) and value == value.strip() and not value.isdigit()
        return anchor + ' ' + rng.choice([key] + [value, f"'{value}'"] * is_plain) + end


def leaves(value, owner='', key=''):
    """Give each value under the name that the list of changes has for it."""
    if key == 'metrics':
        return [leaf for m in value for leaf in leaves({k: v for k, v in m.items() if k != 'name'}, m['name'] + ' ')]
    if isinstance(value, dict):
        return [leaf for k, v in value.items() for leaf in leaves(v, owner, k)]
    if owner and key == 'threshold':
        key = 'min' if 'success' in owner else 'max'
    return [(owner + key, value if isinstance(value, str) else json.dumps(value, separators=(',', ':')))]


def values(text):
    return set(leaves(json.loads(subprocess.check_output('kubectl patch --local -f - --type merge -p {} -o json'.split(), input=text.encode()))))


def refit(text):
    FILE.write_bytes(text.encode())
    done = subprocess.run(['coalmine', 'init', 'deploy', '--prometheus', sys.argv[1]], capture_output=True)
    assert done.returncode == 0, done.stderr.decode()
    return done.stdout.decode(), done.stderr.decode()


def check(rng):
    newline = rng.choice(['\n', '\n', '\r\n'])
    head = rng.choice(['', '\ufeff']) + ''.join(d + '---\n' for d in rng.sample(OTHERS, rng.randint(0, 2)))
    tail = ''.join('--- # next\n' + d for d in rng.sample(OTHERS, rng.randint(0, 2))).rstrip()
    head, old, tail = (t.replace('\n', newline) for t in (head, Writer(rng).block(canary(rng), ''), tail))
    output, said = refit(head + old + tail)
    assert output.startswith(head) and output.endswith(tail), 'another document has changed'
    new = output[len(head):len(output) - len(tail)]
    assert new.count('\n') == new.count(newline), 'the line ends are mixed'

    rows = re.findall(r'^  (changed|added|removed) +(?!the comment| |request-duration: P)(.*?): (.*?)(?: \(looser\))?$', said, re.M)
    before, after = values(old), values(new)
    assert before - after == {(name, v.split(' → ')[0]) for verb, name, v in rows if verb != 'added'}, said
    assert after - before == {(name, v.split(' → ')[-1]) for verb, name, v in rows if verb != 'removed'}, said

    # Lines stay in their order. One may change only if it has an alias, or a listed key or value.
    words = ['*'] + [w for _, name, v in rows for w in (name.split()[-1] + ':', v.split(' → ')[0])]
    step = re.compile(r' *- (&\w+ )?(10|50|[*]\w+)\b' if any(name == 'stepWeights' for _, name, _ in rows) else '$.')
    rest = iter(new.splitlines())
    for line in old.splitlines():
        assert any(w in line for w in words) or step.match(line) or line in rest, f'changed: {line}'
        comment = line[line.find('#'):] if '#' in line else ''
        assert comment in new or (comment in said and ('step-lengths' in line or step.match(line))), f'lost: {comment}'

    again, said = refit(output)
    assert again == output and 'Your Canary is unchanged' in said, said


for seed in range(int(sys.argv[2]), int(sys.argv[2]) + int(sys.argv[3])):
    try:
        check(random.Random(seed))
    except AssertionError as error:
        sys.exit(f'{FILE.read_text()}\n{error}\nFAILED: FIRST_SEED={seed} SEEDS=1 CASE=generated tests/sources/init_refit.sh')
