---------------------------- MODULE Incarnations ----------------------------
(* When the fold may forget the command counter of a broker (docs/design.md, "Deduplication"). One process runs as
   incarnation 1, is expired, and continues as incarnation 2. Command 1 of an incarnation registers it. Copies of any
   command may reach the log at any time, and repeatedly. The commit log is assumed correct. *)
EXTENDS Naturals, Sequences, FiniteSets, TLC

CONSTANTS MaxLog,             \* Commands in the log.
          MaxCmds,            \* Commands per incarnation.
          Registered,         \* The fold refuses commands of an incarnation that is not registered.
          BornReg,            \* The fold refuses a registration made before it last forgot an incarnation.
          ReofferOnlyRefused  \* A command moves to a new incarnation only when it is known not to have been applied.

VARIABLES log,     \* Commands: incarnation i, number c, payload x, and the position b that was folded when it was made.
          copies,  \* Every command that was ever made.
          made,    \* Per incarnation: how many commands it has numbered.
          at       \* The position that the process has folded.
vars == <<log, copies, made, at>>

\* ---- The fold ------------------------------------------------------------

Unknown == 99

\* The command that makes the fold forget incarnation i.
Forget(i) == [i |-> i, c |-> 0, x |-> 0, b |-> 0]

\* The state holds the last number of each incarnation, the applied payloads (out), and the position
\* at which an incarnation was last forgotten (fa).
Step(s, m, p) ==
   IF m.c = 0 THEN [s EXCEPT !.last[m.i] = Unknown, !.fa = p]
   ELSE IF s.last[m.i] = Unknown
        THEN IF m.c = 1 /\ (BornReg => m.b >= s.fa)
             THEN [s EXCEPT !.last[m.i] = 1, !.out = Append(@, m.x)]
             ELSE IF ~Registered THEN [s EXCEPT !.last[m.i] = m.c, !.out = Append(@, m.x)] ELSE s
        ELSE IF m.c = s.last[m.i] + 1 THEN [s EXCEPT !.last[m.i] = m.c, !.out = Append(@, m.x)] ELSE s
RECURSIVE Fold(_, _, _)
Fold(s, l, p) == IF l = <<>> THEN s ELSE Fold(Step(s, Head(l), p), Tail(l), p + 1)
Zero == [last |-> [i \in 1..2 |-> Unknown], out |-> <<>>, fa |-> 0]
At(p) == Fold(Zero, SubSeq(log, 1, p), 1)
Now == At(Len(log))

\* ---- Actions -------------------------------------------------------------

Init == log = <<>> /\ copies = {} /\ made = [i \in 1..2 |-> 0] /\ at = 0
Make(i) == /\ made[i] < MaxCmds /\ made' = [made EXCEPT ![i] = @ + 1]
           /\ copies' = copies \cup {[i |-> i, c |-> made[i] + 1, x |-> 10 * i + made[i] + 1, b |-> at]}
           /\ UNCHANGED <<log, at>>
CatchUp == at < Len(log) /\ at' = at + 1 /\ UNCHANGED <<log, copies, made>>

\* A copy of a command reaches the log.
Offer == Len(log) < MaxLog /\ \E m \in copies : log' = Append(log, m) /\ UNCHANGED <<copies, made, at>>
Drop(i) == Len(log) < MaxLog /\ Now.last[i] # Unknown /\ log' = Append(log, Forget(i)) /\ UNCHANGED <<copies, made, at>>

\* The process offers the second command of incarnation 1 (payload 12) again under incarnation 2.
Again == /\ made[1] >= 2 /\ made[2] = 1
         /\ LET gone == \E p \in 1..at : log[p] = Forget(1)
                done == \E k \in 1..Len(At(at).out) : At(at).out[k] = 12
            IN IF ReofferOnlyRefused THEN gone /\ ~done ELSE TRUE
         /\ made' = [made EXCEPT ![2] = 2]
         /\ copies' = copies \cup {[i |-> 2, c |-> 2, x |-> 12, b |-> at]}
         /\ UNCHANGED <<log, at>>
Next == Make(1) \/ (made[2] < 1 /\ Make(2)) \/ CatchUp \/ Offer \/ Drop(1) \/ Again
Spec == Init /\ [][Next]_vars

\* ---- Invariants ----------------------------------------------------------

\* No payload is applied twice.
Once == \A i, j \in 1..Len(Now.out) : Now.out[i] = Now.out[j] => i = j
=============================================================================
