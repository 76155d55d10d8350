# fast 35: 30 seeds of the simulation and of weather, 20 each with transactions and gateways, 10 each with groups, maintenance, peers and a log on JetStream, each canary caught, and the same seed twice
[ -z "${WEIR_FILTER:-}" ] || suite_skip "it has no tests by name"
. tools/dev/unit.sh
sim_seeds "$WEIR_PRESET" 30
sim_seeds "$WEIR_PRESET" 10 --workload groups
sim_seeds "$WEIR_PRESET" 10 --workload maintenance
sim_seeds "$WEIR_PRESET" 30 --workload weather
sim_seeds "$WEIR_PRESET" 10 --workload peers
sim_seeds "$WEIR_PRESET" 20 --workload transactions
sim_seeds "$WEIR_PRESET" 20 --workload gateway
sim_seeds "$WEIR_PRESET" 10 --workload jetstream
sim_seeds "$WEIR_PRESET" 4 --twice
sim_seeds "$WEIR_PRESET" 4 --twice --workload weather
sim_seeds "$WEIR_PRESET" 2 --twice --workload peers
sim_seeds "$WEIR_PRESET" 2 --twice --workload transactions
sim_seeds "$WEIR_PRESET" 2 --twice --workload gateway
"build/$WEIR_PRESET/weir_sim" --canaries
