------------------------------- MODULE Peers -------------------------------
(* What brokers tell each other (docs/design.md, "Commit log"): offers of commands, pushed entries and the tail of the
   log. Any message may be lost, late or repeated, and any broker may act as the sequencer at any time. Commit.tla shows
   how a writer learns the outcome of a create, so here it just reads the position.

   A command is <<broker, incarnation, serial>>. Its number is its place in the queue of its owner, so it changes when a
   command before it is withdrawn. A group is the numbered commands of one incarnation, and an entry is a set of
   groups. *)
EXTENDS Naturals, Sequences, FiniteSets, TLC

CONSTANTS Brokers,
          MaxPos,       \* Positions in the log.
          MaxCmds,      \* Commands of all brokers together.
          MaxCrash,     \* Crashes of all brokers together.
          MaxCreates,   \* Creates that are under way at once.
          OnePosition,  \* A sequencer uses an offer only at the position that it was made for.
          OfferTies,    \* An offered command stays until its owner has folded the position of the offer.
          PushFolded,   \* A broker pushes only entries that it has folded.
          TailProved    \* A broker names the tail only after it has found the next position absent.

VARIABLES log,        \* The entries in the store.
          creates,    \* Creates that the store may still apply, even if their writers have given up or crashed.
          offers,     \* Every offer that was ever sent.
          hist,       \* Per broker: the entries it has folded.
          inc,        \* Per broker: its incarnation.
          queue,      \* Per broker: its commands that have no outcome yet.
          tied,       \* Per broker: how many of them it has offered for the next position.
          made,       \* How many commands there have been.
          acked,      \* Acknowledgements: <<command, number>>.
          withdrawn,  \* Commands whose clients were told that they have no effect.
          barrier     \* At most one waiting barrier: its broker, the position it must reach, and the tail it was told.
vars == <<log, creates, offers, hist, inc, queue, tied, made, acked, withdrawn, barrier>>

Untold == 99

\* ---- The fold ------------------------------------------------------------

\* The commands of an incarnation that the entries h apply, by number. Repeats and numbers beyond a gap are ignored.
RECURSIVE Applied(_, _)
Applied(h, owner) ==
   IF h = <<>> THEN <<>>
   ELSE LET s == Applied(SubSeq(h, 1, Len(h) - 1), owner)
            G == {g \in h[Len(h)] : g.owner = owner /\ g.first <= Len(s) + 1}
        IN IF G = {} THEN s
           ELSE LET g == CHOOSE x \in G : TRUE IN s \o SubSeq(g.cmds, Len(s) + 2 - g.first, Len(g.cmds))

Self(b) == <<b, inc[b]>>
Owners == Brokers \X (1..MaxCrash + 1)
Used(b) == Len(Applied(hist[b], Self(b)))
Following(b) == Len(hist[b]) + 1

\* A broker folds entry e. It sees which of its numbers are used up, and acknowledges the commands that it has there.
FoldIn(b, e) ==
   LET h == Append(hist[b], e)
       used == Len(Applied(h, Self(b))) - Used(b)
       done == IF used < Len(queue[b]) THEN used ELSE Len(queue[b])
   IN /\ hist' = [hist EXCEPT ![b] = h]
      /\ acked' = acked \cup {<<queue[b][i], Used(b) + i>> : i \in 1..done}
      /\ queue' = [queue EXCEPT ![b] = SubSeq(@, done + 1, Len(@))]
      /\ tied' = [tied EXCEPT ![b] = 0]
      /\ UNCHANGED <<log, creates, offers, inc, made, withdrawn, barrier>>

\* ---- Actions -------------------------------------------------------------

Init == /\ log = <<>> /\ creates = {} /\ offers = {} /\ hist = [b \in Brokers |-> <<>>] /\ inc = [b \in Brokers |-> 1]
        /\ queue = [b \in Brokers |-> <<>>] /\ tied = [b \in Brokers |-> 0] /\ made = 0
        /\ acked = {} /\ withdrawn = {} /\ barrier = {}

NewCmd(b) == /\ made < MaxCmds /\ made' = made + 1
             /\ queue' = [queue EXCEPT ![b] = Append(@, <<b, inc[b], made + 1>>)]
             /\ UNCHANGED <<log, creates, offers, hist, inc, tied, acked, withdrawn, barrier>>

\* A broker offers one more command for the position after the last one that it has folded, to others or to itself.
Offer(b) == /\ tied[b] < Len(queue[b]) /\ Following(b) <= MaxPos
            /\ tied' = [tied EXCEPT ![b] = @ + 1]
            /\ offers' = offers \cup {[pos |-> Following(b), group |-> [owner |-> Self(b), first |-> Used(b) + 1,
                                                                        cmds |-> SubSeq(queue[b], 1, tied[b] + 1)]]}
            /\ UNCHANGED <<log, creates, hist, inc, queue, made, acked, withdrawn, barrier>>

\* A command is taken out, and those behind it get new numbers.
Withdraw(b) == \E i \in (IF OfferTies THEN tied[b] + 1 ELSE 1)..Len(queue[b]) :
                 /\ withdrawn' = withdrawn \cup {queue[b][i]}
                 /\ queue' = [queue EXCEPT ![b] = SubSeq(@, 1, i - 1) \o SubSeq(@, i + 1, Len(@))]
                 /\ tied' = [tied EXCEPT ![b] = IF i <= @ THEN i - 1 ELSE @]
                 /\ UNCHANGED <<log, creates, offers, hist, inc, made, acked, barrier>>

\* A sequencer makes an entry of any offers, or of none. A create at a position that is taken has no effect.
Create(b) == /\ Following(b) = Len(log) + 1 /\ Following(b) <= MaxPos /\ Cardinality(creates) < MaxCreates
             /\ \E e \in SUBSET {o.group : o \in {x \in offers : IF OnePosition THEN x.pos = Following(b)
                                                                 ELSE x.pos <= Following(b)}} :
                  /\ \A g, h \in e : g.owner = h.owner => g = h
                  /\ creates' = creates \cup {e}
             /\ UNCHANGED <<log, offers, hist, inc, queue, tied, made, acked, withdrawn, barrier>>

\* The store applies one create, and so refuses all others.
Land == /\ \E e \in creates : log' = Append(log, e)
        /\ creates' = {}
        /\ UNCHANGED <<offers, hist, inc, queue, tied, made, acked, withdrawn, barrier>>

Read(b) == Following(b) <= Len(log) /\ FoldIn(b, log[Following(b)])

Push(a, b) == \/ Following(b) <= Len(hist[a]) /\ FoldIn(b, hist[a][Following(b)])
              \/ ~PushFolded /\ Following(a) = Len(log) + 1 /\ Following(b) = Following(a)
                             /\ \E e \in creates : FoldIn(b, e)

\* A request needs all that any broker has folded. Only requests that reach a lagging broker are of interest.
Arrive(b) == /\ barrier = {}
             /\ \E a \in Brokers : /\ Len(hist[a]) > Len(hist[b])
                                   /\ barrier' = {[at |-> b, needs |-> Len(hist[a]), tail |-> Untold]}
             /\ UNCHANGED <<log, creates, offers, hist, inc, queue, tied, made, acked, withdrawn>>

\* Broker a answers the question for the tail. The barrier is passed once the asker has folded that far.
Tell(a) == /\ TailProved => Len(hist[a]) = Len(log)
           /\ \E w \in barrier : w.at # a /\ w.tail = Untold /\ barrier' = {[w EXCEPT !.tail = Len(hist[a])]}
           /\ UNCHANGED <<log, creates, offers, hist, inc, queue, tied, made, acked, withdrawn>>
Passed(w) == Len(hist[w.at]) >= w.tail

\* A broker restarts with nothing in memory. Its offers and creates may still land.
Crash(b) == /\ Cardinality({<<x, i>> \in Owners : i < inc[x]}) < MaxCrash
            /\ inc' = [inc EXCEPT ![b] = @ + 1] /\ hist' = [hist EXCEPT ![b] = <<>>]
            /\ queue' = [queue EXCEPT ![b] = <<>>] /\ tied' = [tied EXCEPT ![b] = 0]
            /\ barrier' = {w \in barrier : w.at # b}
            /\ UNCHANGED <<log, creates, offers, made, acked, withdrawn>>

Next == \/ \E b \in Brokers : NewCmd(b) \/ Offer(b) \/ Withdraw(b) \/ Create(b) \/ Read(b)
                              \/ Arrive(b) \/ Tell(b) \/ Crash(b)
        \/ \E a, b \in Brokers : a # b /\ Push(a, b)
        \/ Land
Sym == Permutations(Brokers)
Spec == Init /\ [][Next]_vars

\* ---- Invariants ----------------------------------------------------------

\* What a broker has folded is in the log.
OneValue == \A b \in Brokers : Len(hist[b]) <= Len(log) /\ hist[b] = SubSeq(log, 1, Len(hist[b]))

\* A withdrawn command is never applied.
StaysWithdrawn == \A o \in Owners : LET s == Applied(log, o) IN \A i \in 1..Len(s) : s[i] \notin withdrawn

\* The commands of an incarnation are applied in the order in which they were made, and none twice.
OnceInOrder == \A o \in Owners : LET s == Applied(log, o) IN \A i \in 2..Len(s) : s[i - 1][3] < s[i][3]

\* The command that is acknowledged for a number is the one that was applied under it.
AckTrue == \A a \in acked : LET s == Applied(log, <<a[1][1], a[1][2]>>) IN a[2] <= Len(s) /\ s[a[2]] = a[1]

\* After a barrier, a broker has folded everything that any broker had folded before the request.
Barrier == \A w \in barrier : Passed(w) => Len(hist[w.at]) >= w.needs
=============================================================================
