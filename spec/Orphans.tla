------------------------------ MODULE Orphans ------------------------------
(* The deletion of segments (docs/design.md, "Maintenance"), with hedged uploads, merges and pauses anywhere. The commit
   log is assumed correct: it is a sequence, and a broker appends only when it has folded all of it.

   A segment is named by its writer (o), a counter (k) and the position that the writer had folded (born). It has a
   region for each of two partitions. Separate commands may commit them, and any broker's command may name the segment
   (`segment_writer`), as the neighbours of a packer do. *)
EXTENDS Naturals, Sequences, FiniteSets, TLC

CONSTANTS Brokers,
          Collectors,       \* The brokers that delete.
          MaxLog,           \* Commands in the log.
          MaxSegs,          \* Segments per broker.
          MaxHor, MaxDrop,  \* Commands that advance the horizon, and that drop records.
          HorizonInFold,    \* The fold refuses references to a segment born below the horizon.
          BornGuard,        \* A segment that lost its last reference is deleted only if born below the horizon.
          FoldedHorizon     \* A collector uses the horizon it has folded rather than one it means to propose.

Parts == {1, 2}

VARIABLES log,     \* Commands: type t, partition p, segment s, replaced segment old, horizon h.
          pos,     \* Per broker: the position it has folded.
          objs,    \* The segments in the store.
          made,    \* Per broker: how many uploads it has started.
          late,    \* Upload attempts that have yet to land.
          ready,   \* The confirmed uploads.
          listed,  \* Per broker: its listing of the store.
          dq,      \* Per broker: the segments it has decided to delete.
          hint     \* Per broker: the horizon it means to propose, if FoldedHorizon is FALSE.
vars == <<log, pos, objs, made, late, ready, listed, dq, hint>>

\* ---- The fold ------------------------------------------------------------

\* The state: references <<partition, segment>>, segments that await deletion, and the horizon.
Empty == [refs |-> {}, wait |-> {}, hor |-> 0]
Segs(R) == {r[2] : r \in R}
Drop(st, gone) == LET R == st.refs \ gone IN
   [st EXCEPT !.refs = R, !.wait = (@ \cup Segs(gone)) \ Segs(R)]
Step(st, c) ==
  CASE c.t = "commit"  -> IF HorizonInFold /\ c.s.born < st.hor THEN st
                          ELSE [st EXCEPT !.refs = @ \cup {<<c.p, c.s>>}, !.wait = @ \ {c.s}]
    [] c.t = "replace" -> IF (HorizonInFold /\ c.s.born < st.hor) \/ <<c.p, c.old>> \notin st.refs THEN st
                          ELSE Drop([st EXCEPT !.refs = @ \cup {<<c.p, c.s>>}, !.wait = @ \ {c.s}], {<<c.p, c.old>>})
    [] c.t = "drop"    -> Drop(st, {r \in st.refs : r[1] = c.p})
    [] c.t = "horizon" -> [st EXCEPT !.hor = IF c.h > @ THEN c.h ELSE @]
    [] OTHER           -> st
RECURSIVE Fold(_, _)
Fold(st, l) == IF l = <<>> THEN st ELSE Fold(Step(st, Head(l)), Tail(l))
At(p) == Fold(Empty, SubSeq(log, 1, p))
Now == At(Len(log))

\* ---- Actions -------------------------------------------------------------

Init == /\ log = <<>> /\ pos = [b \in Brokers |-> 0] /\ objs = {} /\ made = [b \in Brokers |-> 0]
        /\ late = {} /\ ready = {} /\ listed = [b \in Brokers |-> {}] /\ dq = [b \in Brokers |-> {}]
        /\ hint = [b \in Brokers |-> 0]

CatchUp(b) == /\ pos[b] < Len(log) /\ pos' = [pos EXCEPT ![b] = @ + 1]
            /\ UNCHANGED <<log, objs, made, late, ready, listed, dq, hint>>

\* An upload fixes the name and starts two attempts, each of which may land at any later time.
Upload(b) == /\ made[b] < MaxSegs /\ made' = [made EXCEPT ![b] = @ + 1]
             /\ late' = late \cup {[o |-> b, k |-> made[b] + 1, born |-> pos[b], twin |-> x] : x \in {1, 2}}
             /\ UNCHANGED <<log, pos, objs, ready, listed, dq, hint>>
Name(x) == [o |-> x.o, k |-> x.k, born |-> x.born]
Land(x) == /\ late' = late \ {x} /\ objs' = objs \cup {Name(x)}
           /\ ready' = ready \cup {Name(x)}
           /\ UNCHANGED <<log, pos, made, listed, dq, hint>>
CanAppend(b) == pos[b] = Len(log) /\ Len(log) < MaxLog
Put(b, c) == /\ log' = Append(log, c) /\ pos' = [pos EXCEPT ![b] = Len(log) + 1]

\* A broker commits one region of a segment that it or another broker has uploaded.
Commit(b) == /\ CanAppend(b)
             /\ \E s \in ready, p \in Parts :
                  /\ \A i \in 1..Len(log) : log[i] # [t |-> "commit", s |-> s, p |-> p, old |-> s, h |-> 0]
                  /\ Put(b, [t |-> "commit", s |-> s, p |-> p, old |-> s, h |-> 0])
             /\ UNCHANGED <<objs, made, late, ready, listed, dq, hint>>

\* A merge replaces a reference with one to another segment.
Merge(b) == /\ CanAppend(b)
            /\ \E s \in ready, r \in Now.refs :
                 s # r[2] /\ Put(b, [t |-> "replace", s |-> s, p |-> r[1], old |-> r[2], h |-> 0])
            /\ UNCHANGED <<objs, made, late, ready, listed, dq, hint>>

\* Retention, DeleteRecords or the deletion of a topic drops the references of a partition.
DropP(b) == /\ CanAppend(b) /\ Cardinality({i \in 1..Len(log) : log[i].t = "drop"}) < MaxDrop
            /\ \E p \in Parts :
                 (\E r \in Now.refs : r[1] = p) /\ Put(b, [t |-> "drop", p |-> p, s |-> <<>>, old |-> <<>>, h |-> 0])
            /\ UNCHANGED <<objs, made, late, ready, listed, dq, hint>>
Horizon(b) == /\ CanAppend(b) /\ Cardinality({i \in 1..Len(log) : log[i].t = "horizon"}) < MaxHor
              /\ \E h \in 1..pos[b] :
                   h > Now.hor /\ Put(b, [t |-> "horizon", h |-> h, s |-> <<>>, old |-> <<>>, p |-> 0])
              /\ UNCHANGED <<objs, made, late, ready, listed, dq, hint>>

\* A collector lists the store at any time, picks the orphans later, and deletes them later still.
List(b) == /\ listed[b] = {} /\ objs # {} /\ listed' = [listed EXCEPT ![b] = objs]
           /\ hint' = [hint EXCEPT ![b] = IF FoldedHorizon THEN 0 ELSE pos[b]]
           /\ UNCHANGED <<log, pos, objs, made, late, ready, dq>>
FindOrphans(b) ==
            /\ listed[b] # {}
            /\ LET st == At(pos[b])
                   h == IF FoldedHorizon THEN st.hor ELSE hint[b]
                   bad == {s \in listed[b] : s.born < h /\ s \notin Segs(st.refs) /\ s \notin st.wait}
               IN dq' = [dq EXCEPT ![b] = @ \cup bad]
            /\ listed' = [listed EXCEPT ![b] = {}]
            /\ UNCHANGED <<log, pos, objs, made, late, ready, hint>>

\* The deletion job picks a segment that has lost its last reference. Safety needs no delay for readers.
Await(b) == /\ LET st == At(pos[b]) IN \E s \in st.wait :
                 (BornGuard => s.born < st.hor) /\ s \notin dq[b] /\ s \in objs /\ dq' = [dq EXCEPT ![b] = @ \cup {s}]
            /\ UNCHANGED <<log, pos, objs, made, late, ready, listed, hint>>
Delete(b) == /\ \E s \in dq[b] : objs' = objs \ {s} /\ dq' = [dq EXCEPT ![b] = @ \ {s}]
             /\ UNCHANGED <<log, pos, made, late, ready, listed, hint>>

Next == \/ \E b \in Brokers : CatchUp(b) \/ Upload(b) \/ Commit(b) \/ Merge(b) \/ DropP(b) \/ Horizon(b)
        \/ \E b \in Collectors : List(b) \/ FindOrphans(b) \/ Await(b) \/ Delete(b)
        \/ \E x \in late : Land(x)
Spec == Init /\ [][Next]_vars

\* ---- Invariants ----------------------------------------------------------

\* No committed span names a deleted segment.
Safe == Segs(Now.refs) \subseteq objs

\* A segment that a broker has decided to delete is never referenced again.
DoomedForever == \A b \in Brokers : \A s \in dq[b] : s \notin Segs(Now.refs)
=============================================================================
