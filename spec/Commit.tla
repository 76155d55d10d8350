------------------------------- MODULE Commit -------------------------------
(* The commit log without truncation (docs/design.md, "Commit log"). The store applies or refuses a create at any later
   time, even after its writer has timed out or crashed, and replies can be lost. A command is <<broker, incarnation,
   number>> and appends one record to the only partition. *)
EXTENDS Naturals, Sequences, FiniteSets, TLC

CONSTANTS Brokers,
          MaxPos,       \* Positions in the log.
          MaxCmds,      \* Commands per incarnation.
          MaxInc,       \* Crashes stop once a broker has reached this incarnation.
          MaxNonce,     \* Creates per broker.
          Relays,       \* Brokers may also carry each other's commands, which produces repeats and gaps.
          FoldFirst,    \* A broker claims position n only after folding n-1.
          Resolve,      \* "read": an unclear create is resolved by reading. "won": it is assumed to have won.
          Dedup,        \* The fold applies the next number ("order"), any greater one ("gap"), or any ("none").
          FreshNonce,   \* Different bytes get different nonces.
          BarrierAfter  \* Only a create that started after a request proves its barrier.

None == [nonce |-> <<>>, cmds |-> <<>>]

VARIABLES log,     \* The entry at each position, or None.
          puts,    \* Creates that the store has yet to apply or refuse.
          hist,    \* Per broker: the entries it has folded.
          inc,     \* Per broker: its incarnation.
          made,    \* Per broker: how many commands this incarnation has numbered.
          relay,   \* Per broker: the commands it carries for others.
          op,      \* Per broker: its create. st is idle, wait, won or unk(nown); late if a request arrived since.
          nn,      \* Per broker: how many nonces it has used.
          acked,   \* Acknowledgements: <<command, offset, position folded at the time>>.
          bar,     \* Per broker: a waiting barrier, <<position it must reach, commands numbered before it>>.
          barBad   \* A barrier was passed too early.
vars == <<log, puts, hist, inc, made, relay, op, nn, acked, bar, barBad>>

NoBar == <<99, 99>>
Idle == [st |-> "idle", pos |-> 0, ent |-> None, late |-> FALSE]

\* ---- The fold ------------------------------------------------------------

RECURSIVE ApplyCmds(_, _), ApplyAll(_, _)

\* The greatest number that state s has applied from the incarnation of command c.
Last(s, c) == IF \E i \in 1..Len(s) : s[i][1] = c[1] /\ s[i][2] = c[2]
              THEN LET I == {i \in 1..Len(s) : s[i][1] = c[1] /\ s[i][2] = c[2]}
                   IN  s[CHOOSE i \in I : \A j \in I : s[i][3] >= s[j][3]][3]
              ELSE 0
Ok(s, c) == CASE Dedup = "order" -> c[3] = Last(s, c) + 1
              [] Dedup = "gap"   -> c[3] > Last(s, c)
              [] OTHER           -> TRUE
ApplyCmds(s, cs) == IF cs = <<>> THEN s
                    ELSE ApplyCmds(IF Ok(s, Head(cs)) THEN Append(s, Head(cs)) ELSE s, Tail(cs))
ApplyAll(s, h) == IF h = <<>> THEN s ELSE ApplyAll(ApplyCmds(s, Head(h).cmds), Tail(h))

\* The partition after the entries h. Offsets count from 1.
State(h) == ApplyAll(<<>>, h)

\* The offset that the owner of c acknowledges in state s, or 0 while c is pending.
\* With "gap", the owner takes a number that was skipped for one that was applied.
Offset(s, c) == IF \E i \in 1..Len(s) : s[i] = c THEN CHOOSE i \in 1..Len(s) : s[i] = c
                ELSE IF Dedup = "gap" /\ c[3] <= Last(s, c) THEN Len(s)
                ELSE 0

Own(b) == {<<b, inc[b], k>> : k \in 1..made[b]}

\* Relayed commands are offered again unchecked, so only the fold protects against repeats.
Pending(b) == LET s == State(hist[b]) IN {c \in Own(b) : Offset(s, c) = 0} \cup relay[b]

\* Every order of the commands S that preserves the order of each owner.
RECURSIVE Orders(_)
Orders(S) == IF S = {} THEN {<<>>}
             ELSE UNION {{<<c>> \o t : t \in Orders(S \ {c})} :
                         c \in {x \in S : \A y \in S : (x[1] = y[1] /\ x[2] = y[2]) => x[3] <= y[3]}}

Acks(b, h) == LET s == State(h) IN {<<c, Offset(s, c)>> : c \in {x \in Own(b) : Offset(s, x) # 0}}
AckedPos == LET P == {a[3] : a \in acked} IN IF P = {} THEN 0 ELSE CHOOSE p \in P : \A q \in P : p >= q

\* ---- Actions -------------------------------------------------------------

Init == /\ log = [p \in 1..MaxPos |-> None]
        /\ puts = {} /\ hist = [b \in Brokers |-> <<>>] /\ inc = [b \in Brokers |-> 1]
        /\ made = [b \in Brokers |-> 0] /\ relay = [b \in Brokers |-> {}]
        /\ op = [b \in Brokers |-> Idle] /\ nn = [b \in Brokers |-> 0] /\ acked = {}
        /\ bar = [b \in Brokers |-> NoBar] /\ barBad = FALSE

\* A broker folds entry e and acknowledges its own commands in the same step.
FoldIn(b, e) == LET h == Append(hist[b], e) IN
   /\ hist' = [hist EXCEPT ![b] = h]
   /\ acked' = acked \cup {<<x[1], x[2], Len(h)>> : x \in {y \in Acks(b, h) : ~\E a \in acked : a[1] = y[1]}}

NewCmd(b) == /\ made[b] < MaxCmds /\ made' = [made EXCEPT ![b] = @ + 1]
             /\ UNCHANGED <<log, puts, hist, inc, relay, op, nn, acked, bar, barBad>>
Relay(a, b) == /\ Relays /\ a # b
               /\ \E c \in Own(a) \ relay[b] : /\ Offset(State(hist[a]), c) = 0
                                               /\ relay' = [relay EXCEPT ![b] = @ \cup {c}]
               /\ UNCHANGED <<log, puts, hist, inc, made, op, nn, acked, bar, barBad>>

\* A request asks for a barrier. Only requests that reach a lagging broker are of interest.
Arrive(b) == /\ bar[b] = NoBar /\ AckedPos > Len(hist[b])
             /\ bar' = [bar EXCEPT ![b] = <<AckedPos, made[b]>>]
             /\ op' = [op EXCEPT ![b].late = TRUE]
             /\ UNCHANGED <<log, puts, hist, inc, made, relay, nn, acked, barBad>>

\* A broker offers some of its pending commands in one entry.
StartPut(b) ==
   /\ op[b].st = "idle" /\ nn[b] < MaxNonce
   /\ \E S \in SUBSET Pending(b) : S # {} /\
      \E p \in (IF FoldFirst THEN {Len(hist[b]) + 1} ELSE {Len(hist[b]) + 1, Len(hist[b]) + 2}) :
      \E cs \in Orders(S) :
        /\ p <= MaxPos
        /\ LET k == IF FreshNonce THEN nn[b] + 1 ELSE p
               e == [nonce |-> <<b, inc[b], k>>, cmds |-> cs]
           IN /\ puts' = puts \cup {[pos |-> p, ent |-> e]}
              /\ op' = [op EXCEPT ![b] = [st |-> "wait", pos |-> p, ent |-> e, late |-> FALSE]]
   /\ nn' = [nn EXCEPT ![b] = @ + 1]
   /\ UNCHANGED <<log, hist, inc, made, relay, acked, bar, barBad>>

\* The store applies or refuses a create.
ApplyPut(q) ==
   /\ puts' = puts \ {q}
   /\ LET won == log[q.pos] = None IN
        /\ log' = IF won THEN [log EXCEPT ![q.pos] = q.ent] ELSE log
        /\ op' = [b \in Brokers |-> IF op[b].st = "wait" /\ op[b].pos = q.pos /\ op[b].ent = q.ent
                                    THEN [op[b] EXCEPT !.st = IF won THEN "won" ELSE "unk"] ELSE op[b]]
   /\ UNCHANGED <<hist, inc, made, relay, nn, acked, bar, barBad>>

\* A waiting barrier is proved by an operation that started after it, or by folding one of the broker's own
\* commands that was numbered after it.
Proved(b, after, h) == IF bar[b] # NoBar /\ (after \/ (h # <<>> /\ \E i \in 1..Len(h[Len(h)].cmds) :
                                LET c == h[Len(h)].cmds[i] IN c[1] = b /\ c[2] = inc[b] /\ c[3] > bar[b][2]))
                       THEN /\ bar' = [bar EXCEPT ![b] = NoBar] /\ barBad' = (barBad \/ Len(h) < bar[b][1])
                       ELSE UNCHANGED <<bar, barBad>>

Won(b) == /\ op[b].st = "won" /\ FoldIn(b, op[b].ent)
          /\ Proved(b, ~op[b].late \/ ~BarrierAfter, Append(hist[b], op[b].ent))
          /\ op' = [op EXCEPT ![b] = Idle]
          /\ UNCHANGED <<log, puts, inc, made, relay, nn>>

\* The reply is late or lost.
Timeout(b) == /\ op[b].st \in {"wait", "won"}
              /\ op' = [op EXCEPT ![b].st = "unk"]
              /\ UNCHANGED <<log, puts, hist, inc, made, relay, nn, acked, bar, barBad>>

\* A create that did not clearly win is followed by a read of its position.
ResolveCreate(b) ==
   /\ op[b].st = "unk"
   /\ op' = [op EXCEPT ![b] = Idle]
   /\ CASE Resolve = "won" -> FoldIn(b, op[b].ent) /\ UNCHANGED <<bar, barBad>>
        [] OTHER -> LET e == log[op[b].pos] IN
              IF e = None THEN UNCHANGED <<hist, acked, bar, barBad>>
              ELSE IF e.nonce = op[b].ent.nonce
                   THEN /\ FoldIn(b, IF FreshNonce THEN e ELSE op[b].ent)
                        /\ Proved(b, ~op[b].late \/ ~BarrierAfter, Append(hist[b], e))
              ELSE IF op[b].pos = Len(hist[b]) + 1 THEN FoldIn(b, e) /\ Proved(b, FALSE, Append(hist[b], e))
              ELSE UNCHANGED <<hist, acked, bar, barBad>>
   /\ UNCHANGED <<log, puts, inc, made, relay, nn>>

\* A broker reads the next position. Finding it absent proves a barrier.
Read(b) == /\ op[b].st = "idle" /\ Len(hist[b]) < MaxPos
           /\ LET e == log[Len(hist[b]) + 1] IN
                IF e # None THEN FoldIn(b, e) /\ Proved(b, FALSE, Append(hist[b], e))
                ELSE bar[b] # NoBar /\ Proved(b, TRUE, hist[b]) /\ UNCHANGED <<hist, acked>>
           /\ UNCHANGED <<log, puts, inc, made, relay, op, nn>>

\* A broker restarts with nothing in memory. Its creates may still land.
Crash(b) == /\ \A x \in Brokers : inc[x] < MaxInc
            /\ inc' = [inc EXCEPT ![b] = @ + 1] /\ made' = [made EXCEPT ![b] = 0]
            /\ relay' = [relay EXCEPT ![b] = {}] /\ hist' = [hist EXCEPT ![b] = <<>>]
            /\ op' = [op EXCEPT ![b] = Idle] /\ bar' = [bar EXCEPT ![b] = NoBar]
            /\ UNCHANGED <<log, puts, nn, acked, barBad>>

Next == \/ \E b \in Brokers : NewCmd(b) \/ StartPut(b) \/ Won(b) \/ Timeout(b)
                              \/ ResolveCreate(b) \/ Read(b) \/ Crash(b) \/ Arrive(b)
        \/ \E a, b \in Brokers : Relay(a, b)
        \/ \E q \in puts : ApplyPut(q)
Sym == Permutations(Brokers)
Spec == Init /\ [][Next]_vars

\* ---- Invariants ----------------------------------------------------------

Min(x, y) == IF x < y THEN x ELSE y

\* Brokers fold the same entries, and these are the entries in the log.
SameFold == \A a, b \in Brokers : \A i \in 1..Min(Len(hist[a]), Len(hist[b])) : hist[a][i] = hist[b][i]
OneValue == \A b \in Brokers : \A i \in 1..Len(hist[b]) : hist[b][i] = log[i]

\* No command is applied twice.
Once == \A b \in Brokers : LET s == State(hist[b]) IN \A i, j \in 1..Len(s) : s[i] = s[j] => i = j

\* An acknowledged record is at its offset on every broker, and no offset is acknowledged for two records.
AckKept == \A a \in acked : \A b \in Brokers :
             Len(hist[b]) >= a[3] => LET s == State(hist[b]) IN Len(s) >= a[2] /\ s[a[2]] = a[1]
AckUnique == \A x, y \in acked : x[2] = y[2] => x[1] = y[1]

\* The commands of an incarnation are applied in the order of their numbers.
InOrder == \A b \in Brokers : LET s == State(hist[b]) IN
             \A i, j \in 1..Len(s) : (i < j /\ s[i][1] = s[j][1] /\ s[i][2] = s[j][2]) => s[i][3] < s[j][3]

\* After a barrier, a broker has folded everything that was acknowledged before the request.
Barrier == ~barBad
=============================================================================
