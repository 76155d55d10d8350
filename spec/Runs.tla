-------------------------------- MODULE Runs --------------------------------
(* One idempotent producer and one partition (docs/design.md, "Produce"). The producer has several batches in flight and
   retries them on brokers that may lag. Sequences and offsets count from 1. The commit log is assumed correct. *)
EXTENDS Naturals, Sequences, FiniteSets, TLC

CONSTANTS Brokers,
          N,             \* Batches to send.
          InFlight,      \* Unacknowledged batches at a time.
          MaxConn,       \* Connections that the producer opens.
          MaxLog,        \* Runs in the log.
          FoldChecks,    \* The fold accepts a run only if it starts at the expected sequence.
          Remember,      \* How many batches the state remembers with their offsets.
          FreshRefusal,  \* Only a broker that has folded the whole log answers "out of order".
          KeepOrder,     \* A broker offers batches in the order in which it received them.
          UnknownAny     \* A fault: a producer without state may start at any sequence.

VARIABLES log,   \* Runs: first sequence f and number of batches n.
          pos,   \* Per broker: the position it has folded.
          q,     \* Per broker: unanswered batches, each with its sequence s and connection c.
          conn,  \* The producer's connection: <<broker, number>>.
          ack,   \* Per batch: the offset that the producer was told, or 0.
          next,  \* The next sequence to send.
          err    \* The fatal error that the producer was told, or "none".
vars == <<log, pos, q, conn, ack, next, err>>

\* ---- The fold ------------------------------------------------------------

RECURSIVE Part(_, _)

\* The sequence that partition s expects next.
Exp(s) == IF s = <<>> THEN 1 ELSE s[Len(s)] + 1
Seq1(f, n) == [i \in 1..n |-> f + i - 1]

\* Partition s after the runs l.
Part(s, l) == IF l = <<>> THEN s
              ELSE LET r == Head(l) IN
                   Part(IF ~FoldChecks \/ r.f = Exp(s) \/ (UnknownAny /\ s = <<>>) THEN s \o Seq1(r.f, r.n) ELSE s,
                        Tail(l))
At(p) == Part(<<>>, SubSeq(log, 1, p))
Now == At(Len(log))

\* ---- Actions -------------------------------------------------------------

Init == /\ log = <<>> /\ pos = [b \in Brokers |-> 0] /\ q = [b \in Brokers |-> <<>>]
        /\ conn \in {<<b, 1>> : b \in Brokers} /\ ack = [s \in 1..N |-> 0] /\ next = 1 /\ err = "none"

Outstanding == {s \in 1..N : s < next /\ ack[s] = 0}
Send == /\ next <= N /\ Cardinality(Outstanding) < InFlight /\ err = "none"
        /\ q' = [q EXCEPT ![conn[1]] = Append(@, [s |-> next, c |-> conn[2]])]
        /\ next' = next + 1 /\ UNCHANGED <<log, pos, conn, ack, err>>
RECURSIVE Sorted(_)
Sorted(S) == IF S = {} THEN <<>> ELSE LET m == CHOOSE x \in S : \A y \in S : x <= y IN <<m>> \o Sorted(S \ {m})

\* The producer gives up on its connection and resends all unacknowledged batches, in order, on a new one.
Switch == /\ conn[2] < MaxConn /\ err = "none"
          /\ \E b \in Brokers :
               /\ conn' = <<b, conn[2] + 1>>
               /\ q' = [q EXCEPT ![b] = @ \o [i \in 1..Cardinality(Outstanding) |->
                                               [s |-> Sorted(Outstanding)[i], c |-> conn[2] + 1]]]
          /\ UNCHANGED <<log, pos, ack, next, err>>

\* A broker that the producer has left loses its buffers.
Crash(b) == /\ q[b] # <<>> /\ conn[1] # b /\ q' = [q EXCEPT ![b] = <<>>]
            /\ UNCHANGED <<log, pos, conn, ack, next, err>>
CatchUp(b) == /\ pos[b] < Len(log) /\ pos' = [pos EXCEPT ![b] = @ + 1]
              /\ UNCHANGED <<log, q, conn, ack, next, err>>

\* A broker offers consecutive batches as one run. They were packed before the latest folds, so it checks nothing.
Offer(b) == /\ pos[b] = Len(log) /\ Len(log) < MaxLog /\ q[b] # <<>>
            /\ \E j \in (IF KeepOrder THEN {1} ELSE 1..Len(q[b])) : \E k \in 1..(Len(q[b]) - j + 1) :
                 /\ \A i \in 0..(k - 1) : q[b][j + i].s = q[b][j].s + i
                 /\ log' = Append(log, [f |-> q[b][j].s, n |-> k])
            /\ pos' = [pos EXCEPT ![b] = @ + 1]
            /\ UNCHANGED <<q, conn, ack, next, err>>
OffsetOf(st, s) == IF \E i \in 1..Len(st) : st[i] = s THEN CHOOSE i \in 1..Len(st) : st[i] = s ELSE 0

\* A broker answers its oldest batch from the state it has folded. The batch is stored at a known offset,
\* or is a duplicate whose offset is forgotten, or is ahead of its sequence.
Answer(b) ==
   /\ q[b] # <<>>
   /\ LET st == At(pos[b])
          it == q[b][1]
          o == OffsetOf(st, it.s)
          live == conn = <<b, it.c>>
      IN /\ CASE o # 0 /\ o > Len(st) - Remember ->
                   ack' = (IF live THEN [ack EXCEPT ![it.s] = o] ELSE ack) /\ err' = err
             [] o # 0 /\ o <= Len(st) - Remember ->
                   ack' = ack /\ err' = IF live THEN "forgotten" ELSE err
             [] OTHER ->
                   /\ it.s > Exp(st) /\ (FreshRefusal => pos[b] = Len(log))
                   /\ ack' = ack /\ err' = IF live THEN "out of order" ELSE err
         /\ q' = [q EXCEPT ![b] = Tail(@)]
   /\ UNCHANGED <<log, pos, conn, next>>

Next == Send \/ Switch \/ \E b \in Brokers : Crash(b) \/ CatchUp(b) \/ Offer(b) \/ Answer(b)
Sym == Permutations(Brokers)
Spec == Init /\ [][Next]_vars

\* ---- Invariants ----------------------------------------------------------

\* The partition holds batches 1, 2, 3 and so on: no duplicate, no gap, no reordering.
NoDupGapOrder == \A i \in 1..Len(Now) : Now[i] = i

\* An acknowledged batch is at the offset that the producer was told.
AckTrue == \A s \in 1..N : ack[s] # 0 => ack[s] <= Len(Now) /\ Now[ack[s]] = s

\* A correct producer never gets a fatal error.
NoFalseError == err = "none"
=============================================================================
