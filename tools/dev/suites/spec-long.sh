# long 15: the TLA+ models hold within larger bounds, and every canary breaks (spec/)
. tools/dev/clients.sh
clients_packages
python3 tools/dev/spec.py -- "${WEIR_FILTER:-}"
