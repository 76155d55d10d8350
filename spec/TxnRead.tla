------------------------------- MODULE TxnRead -------------------------------
(* A fetch with read_committed against a merge or a compaction. One producer has written four offsets, all stable:
   0 is a record of an aborted transaction and 1 its marker, 2 is a record of a committed one and 3 its marker.
   A rewrite takes out the aborted record and, in the same fold, what the state knows of its transaction.
   A fetch looks at the spans, loads their bytes, which never change, and makes the list of aborted transactions. *)
EXTENDS Naturals, TLC

CONSTANTS List,       \* "again": from the bytes and the state after loading; a rewrite meanwhile means loading again.
                      \* "after": from the state after loading. "before": from the state before the spans are looked at.
          MarkerLast  \* The marker goes in a later rewrite than the record.

VARIABLES data,       \* The partition holds the aborted record, and the state knows its transaction.
          marker,     \* The partition holds the abort marker.
          rewrites,
          ph,         \* The phase of the fetch.
          bytes,      \* The offsets that it has loaded.
          seen,       \* The rewrites before it loaded them.
          list,       \* The first offsets of the aborted transactions when it began.
          got         \* The records that the consumer handed to the application.
vars == <<data, marker, rewrites, ph, bytes, seen, list, got>>

Known == IF data THEN {0} ELSE {}

\* ---- Actions -------------------------------------------------------------

Init == /\ data = TRUE /\ marker = TRUE /\ rewrites = 0
        /\ ph = "idle" /\ bytes = {} /\ seen = 0 /\ list = {} /\ got = {2}

Rewrite == /\ rewrites < 2 /\ rewrites' = rewrites + 1 /\ data' = FALSE /\ marker' = (MarkerLast /\ marker /\ data)
           /\ UNCHANGED <<ph, bytes, seen, list, got>>
Look == /\ ph = "idle" /\ ph' = "looked" /\ list' = Known
        /\ UNCHANGED <<data, marker, rewrites, bytes, seen, got>>
Load == /\ ph = "looked" /\ ph' = "loaded" /\ seen' = rewrites
        /\ bytes' = {2, 3} \cup Known \cup (IF marker THEN {1} ELSE {})
        /\ UNCHANGED <<data, marker, rewrites, list, got>>

\* A consumer drops the producer's records from an offset in the list l on, until it meets an abort marker.
Delivered(l) == (IF 0 \in bytes /\ 0 \notin l THEN {0} ELSE {}) \cup (IF 0 \in l /\ 1 \notin bytes THEN {} ELSE {2})
Finish == /\ ph = "loaded"
          /\ IF List = "again" /\ seen # rewrites THEN ph' = "looked" /\ got' = got
             ELSE /\ ph' = "idle"
                  /\ got' = Delivered(CASE List = "again" -> Known \cap bytes
                                        [] List = "after" -> Known
                                        [] List = "before" -> list)
          /\ UNCHANGED <<data, marker, rewrites, bytes, seen, list>>

Next == Rewrite \/ Look \/ Load \/ Finish
Spec == Init /\ [][Next]_vars

\* ---- Invariants ----------------------------------------------------------

\* The application gets the committed record, and not the aborted one.
ExactlyCommitted == got = {2}
=============================================================================
