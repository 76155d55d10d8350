# fast 37: three zones on an S3 server under three clients' load: a kill and a rolling restart; ./dev cluster (tests/cluster/test_*.py)
. tools/dev/clients.sh
clients_packages
python_tests tests/cluster 'test_*.py'
