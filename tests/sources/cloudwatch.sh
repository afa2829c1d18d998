#!/usr/bin/env bash
# CloudWatch as moto plays it: it checks signatures as botocore makes them, and knows users and roles.
# shellcheck source=tests/sources/common.sh
cache=${XDG_CACHE_HOME:-$HOME/.cache}/coalmine/moto
. "$(dirname "$0")/common.sh"
tests/sources/moto "$cache" || exit 77
INITIAL_NO_AUTH_ACTION_COUNT=6 "$cache/bin/python" -m moto.server -H 127.0.0.1 -p "$port" >"$dir/server.log" 2>&1 &
server=$!
until_true curl -fs "$address/moto-api/"
"$cache/bin/python" - "$address" >"$dir/keys" 2>"$dir/server.log" <<'P' || { cat "$dir/server.log"; exit 1; }
import boto3, datetime, json, sys
def client(name):
    return boto3.client(name, endpoint_url=sys.argv[1], region_name='eu-west-1', aws_access_key_id='a', aws_secret_access_key='b')
iam, everything = client('iam'), {'Version': '2012-10-17', 'Statement': [{'Effect': 'Allow', 'Action': '*', 'Resource': '*'}]}
trust = {'Version': '2012-10-17', 'Statement': [{'Effect': 'Allow', 'Action': 'sts:*', 'Principal': {'AWS': '*'}}]}
iam.create_user(UserName='robot')
key = iam.create_access_key(UserName='robot')['AccessKey']
iam.put_user_policy(UserName='robot', PolicyName='all', PolicyDocument=json.dumps(everything))
role = iam.create_role(RoleName='reader', AssumeRolePolicyDocument=json.dumps(trust))['Role']['Arn']
iam.put_role_policy(RoleName='reader', PolicyName='all', PolicyDocument=json.dumps(everything))
at = datetime.datetime.now(datetime.UTC)
points = [{'MetricName': 'errors', 'Value': v, 'Timestamp': at - datetime.timedelta(minutes=m)} for v, m in ((10, 6), (62.5, 3), (62.5, 2))]
client('cloudwatch').put_metric_data(Namespace='Shop', MetricData=points)
print(key['AccessKeyId'], key['SecretAccessKey'], role)
P
read -r id secret role <"$dir/keys"
export AWS_ENDPOINT_URL_STS=$address
query() { echo "[{\"Id\": \"m1\", \"MetricStat\": {\"Metric\": {\"Namespace\": \"Shop\", \"MetricName\": \"$1\"}, \"Period\": 60, \"Stat\": \"Average\"}}]"; }
cloudwatch='type: cloudwatch, region: eu-west-1'

template "$cloudwatch" "$(query errors)" "AWS_ACCESS_KEY_ID: $id, AWS_SECRET_ACCESS_KEY: $secret"
expect 'the keys of the Secret sign' 0 62.5
template "$cloudwatch" "$(query errors)" "AWS_ACCESS_KEY_ID: $id, AWS_SECRET_ACCESS_KEY: wrong"
expect 'a wrong key is refused' 4 SignatureDoesNotMatch
template "$cloudwatch" "$(query nothing)" "AWS_ACCESS_KEY_ID: $id, AWS_SECRET_ACCESS_KEY: $secret"
expect 'no points are no value' 1 'no values found'
template "$cloudwatch" "$(query errors)"
expect 'without any credentials nobody is asked' 4 'no credentials'
mkdir "$dir/.aws"
printf '[robot]\naws_access_key_id = %s\naws_secret_access_key = %s\n' "$id" "$secret" >"$dir/.aws/credentials"
printf '[default]\nrole_arn = %s\nsource_profile = robot\n' "$role" >"$dir/.aws/config"
AWS_PROFILE=robot expect 'the keys of a profile sign' 0 62.5
expect 'the role of a profile is taken on' 0 62.5
exit $failed
