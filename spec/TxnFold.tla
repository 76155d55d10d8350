------------------------------- MODULE TxnFold -------------------------------
(* One transactional id and one partition. A client runs N transactions, repeats its requests on brokers that may lag,
   and may give up on records whose fate it does not know. Brokers end transactions that time out, and a second instance
   may take the id over. The commit log is assumed correct, so `st` is the fold of all of it. *)
EXTENDS Naturals, FiniteSets, TLC

CONSTANTS N,            \* Transactions of the client.
          MaxTry,       \* How often the client sends one request.
          MaxTimeouts,
          MaxInstances, \* Further instances that take the id over.
          Second,       \* The second protocol: records begin a transaction, and each end raises the epoch.
          Opens,        \* The client begins with InitProducerId. Otherwise it has its epoch already.
          LateData,     \* A broker may read records after the client has given them up.
          LateEnd,      \* The same holds for EndTxn.
          Bump,         \* In the first protocol, the client takes a new epoch after giving up on records (KIP-360).
          Guard,        \* The fold compares the position that a command names.
          LookAgain,    \* A refusal for an old position leads to a new command, and is not told to the client.
          MatchOutcome, \* A repeated EndTxn succeeds only if it asks for the outcome that the transaction had.
          Wipe,         \* A new instance wipes the previous epoch.
          BeginLogged   \* In the first protocol, AddPartitionsToTxn begins the transaction in the log.

VARIABLES st,          \* The state of the id; see Init.
          net,         \* Requests that no broker has read yet.
          queue,       \* Commands that are not folded yet. `seen` is the position that each names.
          cl,          \* The client: transaction n, epoch, phase, the outcome that it wants, and its tries.
          told,        \* Per transaction: the outcome that the client was told.
          fate,        \* Per transaction: the outcomes that its records had.
          ended,       \* Each end: whose records it ended, the transaction that it meant, its outcome and its kind.
          timeouts, instances,
          falseError   \* The client was refused although nothing had timed out or fenced it.
vars == <<st, net, queue, cl, told, fate, ended, timeouts, instances, falseError>>

None == 99
FirstPhase == IF Second \/ ~BeginLogged THEN "data" ELSE "begin"

Init == /\ st = [ep |-> 0, prev |-> None,  \* The current epoch and the previous one.
                 on |-> FALSE,             \* A transaction is open.
                 out |-> "none",           \* The outcome of the last one.
                 at |-> 1,                 \* The position of the last change.
                 began |-> 0,              \* Where the open or the last transaction began.
                 opened |-> 1,             \* Where the last new instance came.
                 have |-> {},              \* Transactions whose sequences the partition knows.
                 cur |-> {}, who |-> 1]    \* Only for invariants: whose records are open, and which instance has the id.
        /\ net = {} /\ queue = {}
        /\ cl = [n |-> 1, ep |-> 0, ph |-> IF Opens THEN "open" ELSE FirstPhase, want |-> "none", try |-> 0,
                 unsure |-> FALSE, alive |-> TRUE]
        /\ told = [i \in 1..N |-> "none"] /\ fate = [i \in 1..N |-> {}] /\ ended = {}
        /\ timeouts = 0 /\ instances = 0 /\ falseError = FALSE

\* ---- The client ----------------------------------------------------------

MayBeLate(r) == (r.k = "data" /\ LateData) \/ (r.k = "end" /\ LateEnd)

\* These requests can still be read once the client has moved on.
Lingering == {r \in net : MayBeLate(r)}
Send == /\ cl.alive /\ cl.ph \in {"open", "begin", "data", "end", "bump"} /\ cl.try < MaxTry
        /\ net' = Lingering \cup {[k |-> cl.ph, ep |-> cl.ep, n |-> cl.n, want |-> cl.want, try |-> cl.try, seen |-> 0]}
        /\ cl' = [cl EXCEPT !.try = @ + 1]
        /\ UNCHANGED <<st, queue, told, fate, ended, timeouts, instances, falseError>>
AbortInDoubt == [cl EXCEPT !.ph = "end", !.want = "abort", !.try = 0, !.unsure = TRUE]
StartEnd == /\ cl.alive
            /\ \/ cl.ph = "ready" /\ \E w \in {"commit", "abort"} : cl' = [cl EXCEPT !.ph = "end", !.want = w, !.try = 0]
               \/ cl.ph = "data" /\ cl.try > 0 /\ cl' = AbortInDoubt
            /\ net' = Lingering /\ UNCHANGED <<st, queue, told, fate, ended, timeouts, instances, falseError>>
Waits(r) == cl.alive /\ r.n = cl.n /\ r.k = cl.ph /\ r.want = cl.want /\ r.try = cl.try - 1
NextTransaction(ep) ==
   IF cl.n = N THEN [cl EXCEPT !.ph = "done"]
   ELSE [cl EXCEPT !.n = @ + 1, !.ep = ep, !.ph = FirstPhase, !.want = "none", !.try = 0, !.unsure = FALSE]

\* The answer to r is lost, or reaches a client that still waits for it.
Answer(r, out, ep) ==
   \/ UNCHANGED <<cl, told, falseError>>
   \/ /\ Waits(r)
      /\ falseError' = (falseError \/ (timeouts = 0 /\ instances = 0 /\ out \in {"fatal", "abortable"}))
      /\ told' = IF out \in {"commit", "abort"} THEN [told EXCEPT ![cl.n] = out] ELSE told
      /\ cl' = CASE out = "fatal" -> [cl EXCEPT !.alive = FALSE]
                 [] out = "abortable" -> AbortInDoubt
                 [] r.k = "open" -> [cl EXCEPT !.ep = ep, !.ph = FirstPhase, !.try = 0]
                 [] r.k = "begin" -> [cl EXCEPT !.ph = "data", !.try = 0]
                 [] r.k = "data" -> [cl EXCEPT !.ph = "ready", !.try = 0]
                 [] r.k = "bump" -> NextTransaction(ep)
                 [] r.k = "end" -> IF cl.unsure /\ Bump /\ ~Second THEN [cl EXCEPT !.ph = "bump", !.ep = ep, !.try = 0]
                                   ELSE NextTransaction(ep)

\* ---- Brokers -------------------------------------------------------------

Fresh(r) == IF r.k = "open" THEN st.opened ELSE st.began
Guarded(r) == Guard /\ (r.k \in {"open", "timer"} \/ (~Second /\ r.k \in {"begin", "data", "end"}))
MayRead(r) == MayBeLate(r) \/ Waits(r)

\* A broker makes a command of a request. None stands for any position from an old fold.
Read == \E r \in net :
   /\ MayRead(r) /\ net' = net \ {r}
   /\ \E s \in (IF Guarded(r) THEN {None, Fresh(r)} ELSE {0}) : queue' = queue \cup {[r EXCEPT !.seen = s]}
   /\ UNCHANGED <<st, cl, told, fate, ended, timeouts, instances, falseError>>

TimeOut == /\ st.on /\ timeouts < MaxTimeouts /\ timeouts' = timeouts + 1
           /\ queue' = queue \cup {[k |-> "timer", ep |-> st.ep, want |-> "abort", try |-> 0, seen |-> st.began,
                                    n |-> IF st.cur = {} THEN 0 ELSE CHOOSE x \in st.cur : TRUE]}
           /\ UNCHANGED <<st, net, cl, told, fate, ended, instances, falseError>>

\* ---- The fold ------------------------------------------------------------

Old(r) == Guarded(r) /\ r.seen # Fresh(r)
Same == UNCHANGED <<st, fate, ended>>
Become(s) == st' = s /\ UNCHANGED <<fate, ended>>
Begun == IF st.on THEN st ELSE [st EXCEPT !.on = TRUE, !.began = st.at + 1, !.at = @ + 1]
Ended(out, bump) == [st EXCEPT !.on = FALSE, !.out = out, !.at = @ + 1, !.cur = {},
                               !.ep = IF bump THEN @ + 1 ELSE @, !.prev = IF bump THEN st.ep ELSE @]
End(r, out, bump) == /\ st' = Ended(out, bump)
                     /\ fate' = [i \in 1..N |-> IF i \in st.cur THEN fate[i] \cup {out} ELSE fate[i]]
                     /\ ended' = ended \cup {[records |-> st.cur, meant |-> r.n, out |-> out, k |-> r.k]}
TakenBy(who) == [st EXCEPT !.ep = @ + 1, !.at = @ + 1, !.opened = st.at + 1, !.who = who,
                           !.prev = IF Wipe THEN None ELSE @, !.out = IF Wipe THEN "none" ELSE @]

FoldOpen(r) == Become(TakenBy(1)) /\ Answer(r, "ok", st'.ep)
FoldBegin(r) == IF r.ep # st.ep THEN Same /\ Answer(r, "fatal", 0) ELSE Become(Begun) /\ Answer(r, "ok", 0)
FoldData(r) ==
   IF r.ep # st.ep \/ (~Second /\ BeginLogged /\ ~st.on) THEN Same /\ Answer(r, "abortable", 0)
   ELSE IF r.n \in st.have THEN Same /\ Answer(r, "ok", 0)
   ELSE Become([Begun EXCEPT !.cur = @ \cup {r.n}, !.have = @ \cup {r.n}]) /\ Answer(r, "ok", 0)
Repeats(r) == (IF Second THEN r.ep = st.prev ELSE r.ep = st.ep /\ ~st.on) /\ (MatchOutcome => st.out = r.want)
FoldEnd(r) ==
   CASE r.ep = st.ep /\ st.on -> End(r, r.want, Second) /\ Answer(r, r.want, st'.ep)
     [] r.ep = st.ep /\ ~st.on /\ Second /\ r.want = "abort" -> Become(Ended("abort", TRUE)) /\ Answer(r, "abort", st'.ep)
     [] Repeats(r) -> Same /\ Answer(r, r.want, st.ep)
     [] OTHER -> Same /\ Answer(r, "fatal", 0)
FoldBump(r) ==
   CASE r.ep = st.ep /\ ~st.on -> Become(Ended("none", TRUE)) /\ Answer(r, "ok", st'.ep)
     [] r.ep = st.ep /\ st.on -> End(r, "abort", TRUE) /\ Answer(r, "ok", st'.ep)
     [] r.ep = st.prev -> Same /\ Answer(r, "ok", st.ep)
     [] OTHER -> Same /\ Answer(r, "fatal", 0)

\* The position does not matter for a beginning that finds its transaction open, nor for another epoch.
RefusedAsOld(r) == Old(r) /\ (r.k = "open" \/ r.ep = st.ep) /\ ~(r.k = "begin" /\ st.on)
Refuse(r) == /\ Same
             /\ IF LookAgain
                THEN /\ queue' = (queue \ {r}) \cup (IF MayRead(r) THEN {[r EXCEPT !.seen = Fresh(r)]} ELSE {})
                     /\ UNCHANGED <<cl, told, falseError>>
                ELSE queue' = queue \ {r} /\ Answer(r, "abortable", 0)

\* A new instance first ends what is open with a command of its own, so others may come between the two.
FoldRequest == \E r \in queue :
   /\ r.k # "timer"
   /\ IF RefusedAsOld(r) THEN Refuse(r)
      ELSE IF r.k = "open" /\ st.on THEN End(r, "abort", TRUE) /\ UNCHANGED <<queue, cl, told, falseError>>
      ELSE /\ queue' = queue \ {r}
           /\ CASE r.k = "open" -> FoldOpen(r) [] r.k = "begin" -> FoldBegin(r) [] r.k = "data" -> FoldData(r)
                [] r.k = "end" -> FoldEnd(r) [] r.k = "bump" -> FoldBump(r)
   /\ net' = (IF cl' = cl THEN net ELSE Lingering) /\ UNCHANGED <<timeouts, instances>>
FoldTimeOut == \E r \in queue :
   /\ r.k = "timer" /\ queue' = queue \ {r}
   /\ IF st.on /\ st.ep = r.ep /\ ~Old(r) THEN End(r, "abort", TRUE) ELSE Same
   /\ UNCHANGED <<net, cl, told, timeouts, instances, falseError>>
SecondInstance == /\ instances < MaxInstances /\ ~st.on /\ instances' = instances + 1 /\ Become(TakenBy(2))
                  /\ UNCHANGED <<net, queue, cl, told, timeouts, falseError>>

Next == Send \/ StartEnd \/ Read \/ TimeOut \/ FoldRequest \/ FoldTimeOut \/ SecondInstance
Spec == Init /\ [][Next]_vars

\* ---- Invariants ----------------------------------------------------------

\* The records of a transaction are committed or aborted, never both.
OneFate == \A i \in 1..N : Cardinality(fate[i]) <= 1

\* The client is told the outcome that its records have.
TruthTold == \A i \in 1..N : /\ told[i] = "commit" => fate[i] = {"commit"}
                             /\ told[i] = "abort" => fate[i] \subseteq {"abort"}

\* Nothing of an ended transaction is open again.
NoHang == \A i \in 1..N : told[i] # "none" => i \notin st.cur

\* No transaction that nobody asked for keeps readers waiting.
NoneUnasked == cl.ph = "done" => ~st.on

\* An end covers the records of one transaction. A commit or a time-out covers those of the one that it meant.
NoMix == \A d \in ended : Cardinality(d.records) <= 1
AsAsked == \A d \in ended : d.out = "commit" => d.records \subseteq {d.meant}
TimerRight == \A d \in ended : d.k = "timer" => d.records \subseteq {d.meant} \/ d.meant = 0

\* An instance that has lost the id never learns the new epoch.
NoZombie == st.who = 2 /\ cl.alive /\ cl.ph \notin {"open", "done"} => cl.ep < st.ep

\* A correct client is never refused.
NoFalseError == ~falseError
=============================================================================
