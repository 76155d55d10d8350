------------------------------- MODULE Groups -------------------------------
(* The expiry of one group member (docs/design.md, "Groups"). It joins, is vouched for, leaves, and rejoins under the
   same member id, as KIP-848 allows. Proposals to expire it may land late. The commit log is assumed correct. *)
EXTENDS Naturals, Sequences, FiniteSets, TLC

CONSTANTS Brokers,
          MaxLog,  \* Commands in the log.
          Guard,   \* An expiry is refused unless it names the member's last sign of life.
          Global   \* A sign of life is named by its position rather than by a counter that restarts with each join.

VARIABLES log,    \* Commands of type t. An expiry copies v and at from the proposer's state.
          pos,    \* Per broker: the position it has folded.
          props,  \* Expiries that have yet to land.
          bad     \* The member was expired despite a newer sign of life.
vars == <<log, pos, props, bad>>

\* ---- The fold ------------------------------------------------------------

\* In the state, v names the last sign of life. Its true position, at, serves only the invariant.
RECURSIVE Fold(_, _, _)
Fold(s, l, p) == IF l = <<>> THEN s ELSE
   LET c == Head(l)
       n == CASE c.t = "join"   -> IF s.live THEN s ELSE [live |-> TRUE, v |-> IF Global THEN p ELSE 0, at |-> p]
              [] c.t = "vouch"  -> IF s.live THEN [s EXCEPT !.v = IF Global THEN p ELSE @ + 1, !.at = p] ELSE s
              [] c.t = "leave"  -> [s EXCEPT !.live = FALSE]
              [] c.t = "expire" -> IF s.live /\ (Guard => s.v = c.v) THEN [s EXCEPT !.live = FALSE] ELSE s
   IN Fold(n, Tail(l), p + 1)
At(p) == Fold([live |-> FALSE, v |-> 0, at |-> 0], SubSeq(log, 1, p), 1)

\* ---- Actions -------------------------------------------------------------

Init == log = <<>> /\ pos = [b \in Brokers |-> 0] /\ props = {} /\ bad = FALSE
CatchUp(b) == pos[b] < Len(log) /\ pos' = [pos EXCEPT ![b] = @ + 1] /\ UNCHANGED <<log, props, bad>>
Add(c) == Len(log) < MaxLog /\ log' = Append(log, c) /\ UNCHANGED <<pos, props, bad>>
Join == ~At(Len(log)).live /\ Add([t |-> "join", v |-> 0, at |-> 0])
Vouch == At(Len(log)).live /\ Add([t |-> "vouch", v |-> 0, at |-> 0])
Leave == At(Len(log)).live /\ Add([t |-> "leave", v |-> 0, at |-> 0])

\* By a broker's own clock, a whole session has passed since it folded the last sign of life.
Propose(b) == LET s == At(pos[b])
              IN s.live /\ props' = props \cup {[t |-> "expire", v |-> s.v, at |-> s.at]} /\ UNCHANGED <<log, pos, bad>>

\* An expiry reaches the log.
Land ==
   \E p \in props :
          /\ Len(log) < MaxLog /\ log' = Append(log, p) /\ props' = props \ {p}
          /\ LET s == At(Len(log)) IN
             bad' = (bad \/ (s.live /\ (Guard => s.v = p.v) /\ s.at # p.at))
          /\ UNCHANGED pos
Next == Join \/ Vouch \/ Leave \/ Land \/ \E b \in Brokers : CatchUp(b) \/ Propose(b)
Sym == Permutations(Brokers)
Spec == Init /\ [][Next]_vars

\* ---- Invariants ----------------------------------------------------------

\* No member is expired when the log holds a sign of life that the proposer had not folded.
NeverExpiredWhileVouched == ~bad
=============================================================================
