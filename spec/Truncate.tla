------------------------------ MODULE Truncate ------------------------------
(* Truncation and barriers (docs/design.md, "Commit log"), with late creates, crashes and pauses anywhere. Deleting an
   entry frees its name, so a late create can succeed there. Such a stray must never be taken for a real entry.

   A broker trusts the log for half the grace period after its last proof of the floor or tail started. Here that timer
   may run out at any moment. The grace period guarantees one thing: by the time entry n is deleted, the timer has run
   out on every broker whose proof started before the floor passed n. *)
EXTENDS Naturals, Sequences, FiniteSets, TLC

CONSTANTS Brokers,
          MaxPos,       \* Positions in the log.
          MaxNonce,     \* Creates per broker.
          MaxRaise, MaxCrash, MaxSnap,  \* Raises of the floor, crashes and snapshots in all.
          CheckWin,     \* Once the timer has run out, a win is trusted only after reading the floor.
          CheckAbsent,  \* The same holds for a position that is absent.
          CheckEntry,   \* The same holds for an entry that is found.
          Chain,        \* An entry must name the nonce of its predecessor. This does not replace CheckEntry.
          FloorMax,     \* A late raise to a smaller value has no effect.
          FromStart,    \* The timer counts from the start of a proof rather than its end.
          Timer,        \* If FALSE there is no clock, and every result is confirmed by reading the floor.
          Grace,        \* Deletions wait for the timers.
          InlineNonce   \* Inline data is used only if its entry has the nonce that the fold saw.

None == [id |-> <<>>, prev |-> <<>>]

VARIABLES truth,    \* The nonces of the entries that were really committed. No broker can see this.
          log,      \* The entry or stray at each position, or None.
          puts,     \* Creates that the store has yet to apply or refuse.
          floor,    \* Entries below this position may be deleted.
          fputs,    \* Raises of the floor that have yet to land.
          snaps,    \* Snapshots by position.
          hist,     \* Per broker: the nonces it has folded.
          fresh,    \* Per broker: its timer is running.
          g,        \* Per broker: the floor when the proof behind its timer started.
          op,       \* Per broker: its create or read, with the floor (g0) and the last acknowledged position (need)
                    \* when it started, and the floor that was read after it (f, or 0).
          nn,       \* Per broker: how many nonces it has used.
          acked,    \* Acknowledgements: <<position, nonce>>.
          barBad,   \* A barrier was passed too early.
          gone,     \* Positions that were deleted.
          raises, crashes  \* Counters that bound the search.
vars == <<truth, log, puts, floor, fputs, raises, snaps, hist, fresh, g, op, nn, acked, barBad, crashes, gone>>

Idle == [st |-> "idle", ent |-> None, g0 |-> 0, need |-> 0, f |-> 0]
MaxOf(S) == CHOOSE x \in S : \A y \in S : x >= y
AckedPos == MaxOf({0} \cup {a[1] : a \in acked})
LastId(h) == IF h = <<>> THEN <<>> ELSE h[Len(h)]
Newest == MaxOf(DOMAIN snaps)

\* ---- Actions -------------------------------------------------------------

Init == /\ truth = <<>> /\ log = [p \in 1..MaxPos |-> None] /\ puts = {} /\ floor = 1 /\ fputs = {} /\ raises = 0
        /\ snaps = (0 :> <<>>) /\ hist = [b \in Brokers |-> <<>>]
        /\ fresh = [b \in Brokers |-> FALSE] /\ g = [b \in Brokers |-> 0]
        /\ op = [b \in Brokers |-> Idle] /\ nn = [b \in Brokers |-> 0] /\ acked = {} /\ barBad = FALSE
        /\ crashes = 0 /\ gone = {}

Pos(b) == Len(hist[b]) + 1

StartCreate(b) ==
   /\ op[b].st = "idle" /\ nn[b] < MaxNonce /\ Pos(b) <= MaxPos
   /\ nn' = [nn EXCEPT ![b] = @ + 1]
   /\ LET e == [id |-> <<b, nn[b] + 1>>, prev |-> LastId(hist[b])] IN
        /\ puts' = puts \cup {[pos |-> Pos(b), ent |-> e]}
        /\ op' = [op EXCEPT ![b] = [st |-> "wait", ent |-> e, g0 |-> floor, need |-> AckedPos, f |-> 0]]
   /\ UNCHANGED <<truth, log, floor, fputs, raises, snaps, hist, fresh, g, acked, barBad, crashes, gone>>

\* The store applies or refuses a create.
ApplyPut(q) ==
   /\ puts' = puts \ {q}
   /\ LET won == log[q.pos] = None IN
        /\ log' = IF won THEN [log EXCEPT ![q.pos] = q.ent] ELSE log
        /\ truth' = IF won /\ q.pos = Len(truth) + 1 THEN Append(truth, q.ent.id) ELSE truth
        /\ op' = [b \in Brokers |-> IF op[b].st = "wait" /\ op[b].ent = q.ent
                                    THEN [op[b] EXCEPT !.st = IF won THEN "won" ELSE "unk"] ELSE op[b]]
   /\ UNCHANGED <<floor, fputs, raises, snaps, hist, fresh, g, nn, acked, barBad, crashes, gone>>

\* The reply is late or lost, so the outcome is unknown.
Timeout(b) == /\ op[b].st \in {"wait", "won"} /\ op' = [op EXCEPT ![b].st = "unk"]
              /\ UNCHANGED <<truth, log, puts, floor, fputs, raises, snaps, hist, fresh, g, nn,
                             acked, barBad, crashes, gone>>

\* A broker reads the next position, which also resolves an unclear create.
\* It finds its own entry ("won"), another one ("ent") or none ("absent").
ReadSample(b) ==
   /\ op[b].st \in {"idle", "unk"} /\ Pos(b) <= MaxPos
   /\ LET e == log[Pos(b)]
          k == IF e = None THEN "absent" ELSE IF op[b].st = "unk" /\ e = op[b].ent THEN "won" ELSE "ent"
      IN op' = [op EXCEPT ![b] = [st |-> k, ent |-> e, g0 |-> IF k = "won" THEN op[b].g0 ELSE floor,
                                  need |-> IF k = "won" THEN op[b].need ELSE AckedPos, f |-> 0]]
   /\ UNCHANGED <<truth, log, puts, floor, fputs, raises, snaps, hist, fresh, g, nn, acked, barBad, crashes, gone>>

\* If an entry at or above floor x is gone, the grace period has passed since the proof that saw x.
CanBeFresh(x) == \A n \in gone : n < x
Must(k) == CASE k = "won" -> CheckWin [] k = "absent" -> CheckAbsent [] OTHER -> CheckEntry

\* The timer has run out, so the floor is read after the result. The broker may pause again afterwards.
ReadFloor(b) ==
   /\ op[b].st \in {"won", "absent", "ent"} /\ ~fresh[b] /\ Must(op[b].st) /\ op[b].f = 0
   /\ op' = [op EXCEPT ![b].f = floor]
   /\ UNCHANGED <<truth, log, puts, floor, fputs, raises, snaps, hist, fresh, g, nn, acked, barBad, crashes, gone>>

\* A proof restarts the timer. 0 stands for a result that proves nothing.
StartTimer(b, proof) ==
   IF proof = 0 \/ ~Timer THEN UNCHANGED <<fresh, g>>
   ELSE IF ~FromStart THEN fresh' = [fresh EXCEPT ![b] = TRUE] /\ g' = [g EXCEPT ![b] = floor]
   ELSE IF CanBeFresh(proof) THEN fresh' = [fresh EXCEPT ![b] = TRUE] /\ g' = [g EXCEPT ![b] = proof]
   ELSE UNCHANGED <<fresh, g>>

\* A broker acts on a result. One from below the floor is discarded, and the newest snapshot is loaded.
Complete(b) ==
   LET k == op[b].st
       e == op[b].ent
       proof == IF op[b].f # 0 THEN op[b].f ELSE IF k = "ent" THEN 0 ELSE op[b].g0
   IN /\ k \in {"won", "absent", "ent"} /\ (fresh[b] \/ ~Must(k) \/ op[b].f # 0)
      /\ IF op[b].f > Pos(b)
         THEN /\ op' = [op EXCEPT ![b] = [Idle EXCEPT !.st = "reload"]]
              /\ StartTimer(b, proof) /\ UNCHANGED <<hist, acked, barBad>>
         ELSE IF Chain /\ k = "ent" /\ e.prev # LastId(hist[b])
         THEN op' = [op EXCEPT ![b] = [Idle EXCEPT !.st = "reload"]] /\ UNCHANGED <<hist, acked, barBad, fresh, g>>
         ELSE /\ op' = [op EXCEPT ![b] = Idle]
              /\ hist' = IF k = "absent" THEN hist ELSE [hist EXCEPT ![b] = Append(@, e.id)]
              /\ acked' = IF k = "won" THEN acked \cup {<<Pos(b), e.id>>} ELSE acked
              /\ barBad' = (barBad \/ (k \in {"won", "absent"} /\ Len(hist'[b]) < op[b].need))
              /\ StartTimer(b, proof)
   /\ UNCHANGED <<truth, log, puts, floor, fputs, raises, snaps, nn, crashes, gone>>
Reload(b) == /\ op[b].st = "reload" /\ op' = [op EXCEPT ![b] = Idle]
             /\ hist' = [hist EXCEPT ![b] = snaps[Newest]]
             /\ UNCHANGED <<truth, log, puts, floor, fputs, raises, snaps, fresh, g, nn, acked, barBad, crashes, gone>>

\* A broker restarts with no proof, from any snapshot, since the newest may be unreadable.
Crash(b) ==
   /\ crashes < MaxCrash /\ crashes' = crashes + 1
   /\ \E p \in DOMAIN snaps : hist' = [hist EXCEPT ![b] = snaps[p]]
   /\ op' = [op EXCEPT ![b] = Idle] /\ fresh' = [fresh EXCEPT ![b] = FALSE] /\ g' = [g EXCEPT ![b] = 0]
   /\ UNCHANGED <<truth, log, puts, floor, fputs, raises, snaps, nn, acked, barBad, gone>>
TimerOut(b) == /\ fresh[b] /\ fresh' = [fresh EXCEPT ![b] = FALSE] /\ g' = [g EXCEPT ![b] = 0]
               /\ UNCHANGED <<truth, log, puts, floor, fputs, raises, snaps, hist, op, nn, acked,
                              barBad, crashes, gone>>
Snapshot(b) == /\ Len(hist[b]) \notin DOMAIN snaps /\ Cardinality(DOMAIN snaps) <= MaxSnap
               /\ snaps' = snaps @@ (Len(hist[b]) :> hist[b])
               /\ UNCHANGED <<truth, log, puts, floor, fputs, raises, hist, fresh, g, op, nn,
                              acked, barBad, crashes, gone>>

\* The floor is raised to just after a snapshot, by a write that may land late.
RaiseStart == /\ raises < MaxRaise /\ raises' = raises + 1
              /\ \E p \in DOMAIN snaps : p + 1 > floor /\ fputs' = fputs \cup {p + 1}
              /\ UNCHANGED <<truth, log, puts, floor, snaps, hist, fresh, g, op, nn, acked, barBad, crashes, gone>>
RaiseApply == /\ \E f \in fputs : /\ fputs' = fputs \ {f}
                                  /\ floor' = IF FloorMax /\ f < floor THEN floor ELSE f
              /\ UNCHANGED <<truth, log, puts, raises, snaps, hist, fresh, g, op, nn, acked, barBad, crashes, gone>>

\* An entry or stray below the floor is deleted.
Delete(n) == /\ n < floor /\ log[n] # None
             /\ Grace => \A b \in Brokers : fresh[b] => g[b] > n
             /\ log' = [log EXCEPT ![n] = None] /\ gone' = gone \cup {n}
             /\ UNCHANGED <<truth, puts, floor, fputs, raises, snaps, hist, fresh, g, op, nn, acked, barBad, crashes>>

Next == \/ \E b \in Brokers : StartCreate(b) \/ Timeout(b) \/ ReadSample(b) \/ Complete(b) \/ ReadFloor(b)
                              \/ Reload(b) \/ Crash(b) \/ TimerOut(b) \/ Snapshot(b)
        \/ \E q \in puts : ApplyPut(q)
        \/ RaiseStart \/ RaiseApply
        \/ \E n \in 1..MaxPos : Delete(n)
Spec == Init /\ [][Next]_vars
Sym == Permutations(Brokers)

\* ---- Invariants ----------------------------------------------------------

Prefix(h) == Len(h) <= Len(truth) /\ \A i \in 1..Len(h) : h[i] = truth[i]

\* Every fold and every snapshot is a prefix of the true history, which holds all that was acknowledged.
OneHistory == \A b \in Brokers : Prefix(hist[b])
SnapsTrue == \A p \in DOMAIN snaps : Prefix(snaps[p])
AckTrue == \A a \in acked : a[1] <= Len(truth) /\ truth[a[1]] = a[2]

\* After a barrier, a broker has folded everything that was acknowledged before the request.
Barrier == ~barBad

\* A lagging reader never gets inline data from a stray. This holds by definition with InlineNonce;
\* its only purpose is to show that the comparison of nonces is needed.
InlineSafe == InlineNonce \/ \A b \in Brokers : \A n \in 1..Len(hist[b]) : log[n] = None \/ log[n].id = hist[b][n]
=============================================================================
