# long 75: 1,000 seeds of the simulation with engines, 200 with whole brokers, 1,000 with members of groups, 2,000 each with maintenance, weather and peers, 3,000 with transactions, 500 with gateways, 100 with a log on JetStream, and the goals of latency
. tools/dev/unit.sh
sim_seeds "$WEIR_PRESET" 1000
sim_seeds "$WEIR_PRESET" 200 --workload broker
sim_seeds "$WEIR_PRESET" 1000 --workload groups
sim_seeds "$WEIR_PRESET" 2000 --workload maintenance
sim_seeds "$WEIR_PRESET" 2000 --workload weather
sim_seeds "$WEIR_PRESET" 2000 --workload peers
sim_seeds "$WEIR_PRESET" 3000 --workload transactions
sim_seeds "$WEIR_PRESET" 500 --workload gateway
sim_seeds "$WEIR_PRESET" 100 --workload jetstream
build "$WEIR_PRESET" weir_sim_goals
"build/$WEIR_PRESET/weir_sim_goals"
