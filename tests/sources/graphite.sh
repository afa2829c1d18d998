#!/usr/bin/env bash
# Graphite's own web application, with a few points in its files.
python=/usr/bin/python3
"$python" -c 'import graphite.settings, whisper' 2>/dev/null || { echo "no graphite-web"; exit 77; }
# shellcheck source=tests/sources/common.sh
. "$(dirname "$0")/common.sh"
mkdir -p "$dir/whisper/shop" "$dir/log"
cat >"$dir/settings_of_test.py" <<'P'
import os
from graphite.settings import *
home = os.environ['HOME']
SECRET_KEY = 'test'
STORAGE_DIR = home
WHISPER_DIR = home + '/whisper'
STANDARD_DIRS = [WHISPER_DIR]
LOG_DIR = home + '/log'
INDEX_FILE = home + '/index'
DATABASES = {'default': {'ENGINE': 'django.db.backends.sqlite3', 'NAME': home + '/db'}}
ALLOWED_HOSTS = ['*']
P
cat >"$dir/serve.py" <<'P'
import os, sys, time
import whisper
from wsgiref.simple_server import make_server
os.environ['DJANGO_SETTINGS_MODULE'] = 'settings_of_test'
path = os.environ['HOME'] + '/whisper/shop/errors.wsp'
whisper.create(path, [(10, 360)])
now = int(time.time())
whisper.update_many(path, [(now - 120, 10), (now - 60, 75), (now - 40, 50)])
from graphite.wsgi import application
make_server('127.0.0.1', int(sys.argv[1]), application).serve_forever()
P
"$python" "$dir/serve.py" "$port" >"$dir/server.log" 2>&1 &
server=$!
until_true curl -fs "$address/render?target=shop.errors&format=json"

template 'type: graphite' 'target=shop.errors&from=-5min'
expect 'the mean of the newest minute counts' 0 62.5
template 'type: graphite' 'target=scale(shop.errors, 0.1)&from=-5min'
expect 'functions with spaces and commas arrive' 1 6.25
template 'type: graphite' 'target=shop.nothing&from=-5min'
expect 'no series is no value' 1 'no values found'
template 'type: graphite' 'target=shop.errors&from=-9000min&until=-8000min'
expect 'nulls are no value' 1 'no values found'
template 'type: graphite' 'target=nofunction(shop.errors)'
expect 'a mistake in the query is said' 4 'error response'
exit $failed
