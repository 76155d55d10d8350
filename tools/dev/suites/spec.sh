# fast 20: each TLA+ model holds within small bounds, and one canary of each breaks (spec/)
. tools/dev/clients.sh
clients_packages
python3 tools/dev/spec.py --fast -- "${WEIR_FILTER:-}"
