/*
 * One partition's Raft group with Chronik's additions, for the model checker Spin: replica ids, the controller's part in
 * moves, and write caching. docs/internals/model.md says what it leaves out; check.ts sets the bounds:
 *
 *   N nodes, the first FIRST of them voters; at most ENTRIES entries, TERMS terms, EPOCHS changes of the assignment,
 *   of which the first MOVES may be new targets; WIPES lost disks, ABSENCES folders that count as lost and may
 *   return, and WRITES cached records.
 *
 * Each of these switches removes one rule, so that the search must find a violation:
 *   NO_IDS, NO_EPOCHS, NO_UNCERTAINTY, NO_DOUBT, NO_PENDING, NO_THIRD, NO_GROWTH, ANY_REFILLER
 * FORMER_MEMBER lets only first voters campaign, which narrows the search to one loss of release 0.4.0.
 *
 * Sets of nodes are bit masks. Spin needs a `skip` between a loop and the start or end of a d_step.
 */

#ifndef MOVES
#define MOVES EPOCHS
#endif

#define IN(node, set) (((set) >> (node)) & 1)
#define ONLY(node) (1 << (node))
#define COUNT(set) (IN(0, set) + IN(1, set) + IN(2, set) + IN(3, set))
#define MAJORITY(some, set) ((set) == 0 || 2 * COUNT((some) & (set)) > COUNT(set))
#define MIN(x, y) ((x) < (y) -> (x) : (y))

/* Replica ids take two bits for each node. */
#define ID_MAX 3
#define ID(ids, node) (((ids) >> (2 * (node))) & 3)
#define WITH_ID(ids, node, id) (((ids) & ~(3 << (2 * (node)))) | ((id) << (2 * (node))))

/* An entry is one number, with its term and the membership that holds once it is committed. */
#define ENTRY(term, voters, outgoing, epoch, ids) ((term) | (voters) << 3 | (outgoing) << 7 | (epoch) << 11 | (ids) << 14)
#define TERM(entry) ((entry) & 7)
#define VOTERS(entry) ((entry) >> 3 & 15)
#define OUTGOING(entry) ((entry) >> 7 & 15)
#define EPOCH(entry) ((entry) >> 11 & 7)
#define IDS(entry) ((entry) >> 14)
#define MEMBERS(entry) (VOTERS(entry) | OUTGOING(entry))
#define QUORUM(some, entry) (MAJORITY(some, VOTERS(entry)) && MAJORITY(some, OUTGOING(entry)))

typedef Replica {
  int log[ENTRIES + 1];
  unsigned last : 3;        /* 0 in an empty log */
  unsigned durable : 3;     /* entries after it are in memory only */
  unsigned commit : 3;
  unsigned term : 3;
  unsigned id : 2;
  unsigned view : 3;        /* the epoch of the assignment that this node knows */
  unsigned uncertain : 3;   /* the term up to which it may have lost acknowledged entries */
  unsigned ledTerm : 3;     /* the last term that it has led since its start */
  bit exists;
  bit leads;
  bit marked;               /* it may have acknowledged from memory */
  byte stored[N];           /* on leaders: what each follower has acknowledged as durable, and in memory */
  byte cached[N]
};
Replica r[N];

#define LAST(n) r[n].log[r[n].last]
/* A change takes effect when it is committed. */
#define CONFIG(n) r[n].log[r[n].commit]

#ifdef NO_IDS
#define IS(n, ids) r[n].exists
#else
#define IS(n, ids) (r[n].exists && r[n].id == ID(ids, n))
#endif

/* The metadata: the wanted members, replica ids, holders, lost replicas, `doubtEpoch` and `growthEpoch` of each epoch, and the present assignment. */
byte wanted[EPOCHS + 1], wantedIds[EPOCHS + 1], holdersIn[EPOCHS + 1], lostIn[EPOCHS + 1], doubtIn[EPOCHS + 1], growthIn[EPOCHS + 1];
/* `refilledBy`, as a set. */
byte refillerIn[EPOCHS + 1];
byte epoch, target, holders, lost;

/* Known to no node: what was acknowledged to clients, what is committed, and which disks were lost. */
int history[ENTRIES + 1];
byte acknowledged, committed, wiped, wipes, absences, writes;

hidden int entry, applied;
hidden byte i, k, some, certain, top;

inline stepDown(n) {
  r[n].leads = 0;
  for (k : 0 .. N - 1) { r[n].stored[k] = 0; r[n].cached[k] = 0 }
}

inline truncate(n, to) {
  for (k : 1 .. ENTRIES) { r[n].log[k] = (k > to -> 0 : r[n].log[k]) }
  r[n].last = to;
  r[n].durable = MIN(r[n].durable, to)
}

inline erase(n) {
  stepDown(n);
  truncate(n, 0);
  r[n].exists = 0; r[n].commit = 0; r[n].term = 0; r[n].id = 0; r[n].uncertain = 0; r[n].ledTerm = 0; r[n].marked = 0
}

inline append(n, appended) {
  r[n].log[r[n].last + 1] = appended;
  r[n].last++;
  r[n].durable = r[n].last
}

inline acknowledge(n, index) {
  for (k : 1 .. index) {
    /* An acknowledged entry is never replaced. */
    assert(k > acknowledged || history[k] == r[n].log[k]);
    history[k] = r[n].log[k]
  }
  acknowledged = (index > acknowledged -> index : acknowledged)
}

/* The leader commits what a quorum has on disk, and acknowledges what a quorum has in memory after a committed entry of its term. */
inline advance(n) {
  /* Entries that are committed together with a change need only the former quorum. */
  applied = CONFIG(n);
  for (i : 1 .. ENTRIES) {
    some = 0; certain = 0;
    for (k : 0 .. N - 1) {
      some = some | (k == n || r[n].cached[k] >= i) << k;
      certain = certain | ((k == n -> r[n].durable : r[n].stored[k]) >= i) << k
    }
    if
    :: i > r[n].commit && i <= r[n].last && TERM(r[n].log[i]) == r[n].term ->
      if
      :: QUORUM(certain, applied) ->
        r[n].commit = i;
        committed = (i > committed -> i : committed);
        acknowledge(n, i)
      :: !QUORUM(certain, applied) && QUORUM(some, CONFIG(n)) && r[n].log[i] == CONFIG(n) -> acknowledge(n, i)
      :: else
      fi
    :: else
    fi
  }
  skip
}

/* --- Raft --- */

#ifdef FORMER_MEMBER
#define IS_MEMBER(n) (IN(n, MEMBERS(CONFIG(n))) && r[n].id == 0)
#else
#define IS_MEMBER(n) (IN(n, MEMBERS(CONFIG(n))) && IS(n, IDS(CONFIG(n))))
#endif
#define MAY_CAMPAIGN(n) (IS_MEMBER(n) && r[n].last > 0 && r[n].last < ENTRIES)
#define UP_TO_DATE(n, v) (TERM(LAST(n)) > TERM(LAST(v)) || (TERM(LAST(n)) == TERM(LAST(v)) && r[n].last >= r[v].last))
#define MAY_LACK(n, v) (r[v].uncertain > 0 && TERM(LAST(n)) <= r[v].uncertain && r[n].ledTerm < r[v].uncertain)
#ifdef NO_UNCERTAINTY
#define SUFFICIENT(set) MAJORITY(some, set)
#else
#define SUFFICIENT(set) (MAJORITY(certain, set) || (some & (set)) == (set))
#endif

/* The node asks the nodes in `asked` for their votes. */
inline elect(n, asked) {
  some = 0; certain = 0; top = 0;
  for (i : 0 .. N - 1) {
    if
    :: IN(i, asked & MEMBERS(CONFIG(n))) && IS(i, IDS(CONFIG(n))) && UP_TO_DATE(n, i) ->
      some = some | ONLY(i);
      certain = certain | (MAY_LACK(n, i) -> 0 : ONLY(i));
      top = (r[i].term > top -> r[i].term : top)
    :: else
    fi
  }
  if
  :: some == asked && top < TERMS && SUFFICIENT(VOTERS(CONFIG(n))) && SUFFICIENT(OUTGOING(CONFIG(n))) ->
    for (i : 0 .. N - 1) {
      /* A term has one leader. */
      assert(!r[i].leads || r[i].term != top + 1);
      if :: IN(i, some) -> stepDown(i); r[i].term = top + 1; r[i].durable = r[i].last :: else fi
    }
    r[n].leads = 1;
    r[n].uncertain = 0;
    r[n].ledTerm = (WRITES > 0 -> top + 1 : 0);
    entry = LAST(n) & ~7 | (top + 1);
    append(n, entry);
    advance(n)
  :: else
  fi
}

#define ADDRESS(n, f) (IN(f, MEMBERS(CONFIG(n))) -> IDS(CONFIG(n)) : wantedIds[r[n].view])
#define REACHES(n, f) (r[n].leads && n != f && IN(f, MEMBERS(CONFIG(n)) | wanted[r[n].view]) && IS(f, ADDRESS(n, f)) && r[f].term <= r[n].term)
#define MAY_CACHE(n, f) (WRITES > 0 && LAST(n) == CONFIG(n) && r[f].uncertain == 0 && r[f].term == r[n].term && r[f].durable >= r[n].commit)

/* The follower gets the leader's log up to `to`, and responds. */
inline replicate(n, f, to, inMemory) {
  stepDown(f);
  r[f].term = r[n].term;
  for (i : 1 .. to) {
    if
    :: r[f].log[i] != r[n].log[i] ->
      /* A committed entry is never truncated. */
      assert(i > r[f].commit);
      truncate(f, i - 1);
      r[f].log[i] = r[n].log[i];
      r[f].last = i
    :: else
    fi
  }
  r[f].commit = (MIN(r[n].commit, to) > r[f].commit -> MIN(r[n].commit, to) : r[f].commit);
  r[f].marked = inMemory;
  r[f].durable = (inMemory -> r[f].durable : r[f].last);
  r[f].uncertain = (to == r[n].last || TERM(LAST(f)) > r[f].uncertain -> 0 : r[f].uncertain);
  r[n].stored[f] = MIN(to, r[f].durable);
  r[n].cached[f] = to;
  advance(n)
}

/* --- The leader's steps towards the members that its metadata wants (membership-plan.ts) --- */

#define SETTLED(n) (r[n].leads && r[n].commit == r[n].last)
#ifdef NO_EPOCHS
#define MAY_FOLLOW(n) 1
#define HAS_COMMITTED_TARGET(n) (r[n].view == epoch)
#else
#define MAY_FOLLOW(n) (r[n].view >= EPOCH(CONFIG(n)))
#define HAS_COMMITTED_TARGET(n) (EPOCH(CONFIG(n)) == epoch)
#endif

inline changeMembers(n, withRecord) {
  entry = CONFIG(n);
  some = wanted[r[n].view] | ONLY(n);
  top = IDS(entry);
  certain = 1;
  for (i : 0 .. N - 1) {
    if
    :: IN(i, some & ~VOTERS(entry)) ->
      certain = certain && r[n].stored[i] == r[n].last && IS(i, wantedIds[r[n].view]) && r[i].last == r[n].last;
      top = WITH_ID(top, i, ID(wantedIds[r[n].view], i))
    :: else
    fi
  }
  if
  :: OUTGOING(entry) != 0 -> append(n, ENTRY(r[n].term, VOTERS(entry), 0, EPOCH(entry), IDS(entry)))
  :: OUTGOING(entry) == 0 && MAY_FOLLOW(n) && certain && (some != VOTERS(entry) || r[n].view > EPOCH(entry)) ->
    i = (COUNT(some ^ VOTERS(entry)) > 1 -> VOTERS(entry) : 0);
    append(n, ENTRY(r[n].term, some, i, r[n].view, top));
    if :: withRecord -> entry = LAST(n); append(n, entry) :: else fi
  :: else
  fi;
  advance(n)
}

/* --- One of two voters removes the other, which is lost, without a quorum (lost-voter.ts) --- */

#define OTHER(n) (VOTERS(CONFIG(n)) & ~ONLY(n))
#define IS_LEFT_ALONE(n) (MAY_CAMPAIGN(n) && r[n].term < TERMS && COUNT(OTHER(n)) == 1 && IN(n, VOTERS(CONFIG(n)) & ~lostIn[r[n].view]) && (OTHER(n) & lostIn[r[n].view]))
#ifdef NO_DOUBT
#define IS_TRUSTED(n) 1
#else
#define IS_TRUSTED(n) (EPOCH(CONFIG(n)) >= doubtIn[r[n].view])
#endif
#ifdef NO_GROWTH
#define MAY_HAVE_GROWN(n) 0
#else
#define MAY_HAVE_GROWN(n) (growthIn[r[n].view] != 0 && EPOCH(CONFIG(n)) >= growthIn[r[n].view])
#endif
#ifdef ANY_REFILLER
#define HAS_REFILLED(n) (refillerIn[r[n].view] != 0)
#else
#define HAS_REFILLED(n) IN(n, refillerIn[r[n].view])
#endif
#ifdef NO_THIRD
#define MAY_HAVE_VOTED(n, third) 0
#else
#define MAY_HAVE_VOTED(n, third) (IN(third, holdersIn[r[n].view]) && (ID(wantedIds[r[n].view], third) == 0 || ID(wantedIds[r[n].view], third) < EPOCH(CONFIG(n))))
#endif
#ifdef NO_PENDING
#define CHECKED_TO(n) r[n].commit
#else
#define CHECKED_TO(n) r[n].last
#endif

/* A crash can come between the entry and its commit. */
inline removeLost(n, commits) {
  certain = HAS_REFILLED(n) || (IS_TRUSTED(n) && !MAY_HAVE_GROWN(n));
  for (i : 0 .. N - 1) { certain = certain && (IN(i, VOTERS(CONFIG(n))) -> ID(IDS(CONFIG(n)), i) == ID(wantedIds[r[n].view], i) : !MAY_HAVE_VOTED(n, i)) }
  for (i : r[n].commit .. CHECKED_TO(n)) {
    entry = r[n].log[i];
    certain = certain && OUTGOING(entry) == 0 && (VOTERS(entry) & ~OTHER(n)) == ONLY(n) && EPOCH(entry) <= r[n].view
  }
  if
  :: certain ->
    stepDown(n);
    r[n].term++; r[n].marked = 0; r[n].ledTerm = 0;
    r[n].uncertain = (r[n].uncertain > 0 -> r[n].term : 0);
    entry = ENTRY(r[n].term, ONLY(n), 0, EPOCH(LAST(n)), IDS(LAST(n)));
    append(n, entry);
    if
    :: commits -> top = r[n].last; r[n].commit = top; committed = (top > committed -> top : committed); acknowledge(n, top)
    :: else
    fi
  :: else
  fi
}

/* --- The controller (assignment.ts, leader-report-handler.ts) --- */

/* The nodes in `emptied` get the new epoch as their replica id. */
inline nextEpoch(emptied) {
  top = wantedIds[epoch];
  epoch++;
  for (i : 0 .. N - 1) { top = (IN(i, emptied) -> WITH_ID(top, i, epoch) : top) }
  wantedIds[epoch] = top;
  holdersIn[epoch] = holders;
  lostIn[epoch] = lost;
  doubtIn[epoch] = doubtIn[epoch - 1];
  refillerIn[epoch] = refillerIn[epoch - 1];
  wanted[epoch] = target & ~lost;
  growthIn[epoch] = (growthIn[epoch - 1] == 0 && COUNT(wanted[epoch - 1]) == 1 && COUNT(holders) > 1 -> epoch : growthIn[epoch - 1])
}

#define REPORTS(n) (r[n].leads && OUTGOING(CONFIG(n)) == 0 && VOTERS(CONFIG(n)) == wanted[epoch] && HAS_COMMITTED_TARGET(n))

/* The node learns the present assignment, and deletes or creates its log. */
inline reconcile(n) {
  r[n].view = epoch;
  if
  :: r[n].exists && (!IN(n, holders) || !IS(n, wantedIds[epoch])) -> erase(n)
  :: else
  fi;
  if
  :: !r[n].exists && IN(n, holders & ~lost) -> r[n].exists = 1; r[n].id = ID(wantedIds[epoch], n); wiped = wiped & ~ONLY(n)
  :: else
  fi
}

/* --- Faults --- */

/* Crashes may cost a minority its memory: another voter has each acknowledged entry, and is certain. */
inline crash(n) {
  certain = 1; some = 0;
  for (i : 0 .. N - 1) {
    certain = certain && (i == n || r[i].uncertain == 0);
    some = some || (i != n && IN(i, VOTERS(history[committed]) & ~lost) && r[i].log[acknowledged] == history[acknowledged])
  }
  if
  :: certain && some ->
    stepDown(n);
    top = r[n].durable;
    truncate(n, top);
    r[n].commit = MIN(r[n].commit, top);
    r[n].uncertain = r[n].term; r[n].ledTerm = 0; r[n].marked = 0;
    /* A node that has started removes no voter before its metadata is current. */
    r[n].view = (lostIn[r[n].view] != 0 -> epoch : r[n].view)
  :: else
  fi
}

/* While another node has lost its memory, this one may have the only copy of a cached record. */
#define MAY_LOSE(n) (epoch < EPOCHS && r[n].exists && IN(n, holders & ~lost) && (target & ~lost & ~ONLY(n)) != 0 && r[0].uncertain + r[1].uncertain + r[N - 1].uncertain * (N > 2) == r[n].uncertain)

/* No voter of the newest committed membership has deleted its log, unless its disk was lost. */
inline checkVoters() {
  for (i : 0 .. N - 1) {
    assert(!IN(i, MEMBERS(history[committed]) & ~wiped) || (IS(i, IDS(history[committed])) && r[i].last > 0))
  }
}

active proctype cluster() {
  byte n, other;
  d_step {
    target = ONLY(FIRST) - 1; holders = target; wanted[0] = target;
    history[1] = ENTRY(1, target, 0, 0, 0); acknowledged = 1; committed = 1;
    for (i : 0 .. FIRST - 1) { r[i].exists = 1; r[i].term = 1; append(i, history[1]); r[i].commit = 1 }
    r[0].leads = 1; r[0].ledTerm = (WRITES > 0)
  }
  do
  :: atomic {
    select (n : 0 .. N - 1);
    if
    :: MAY_CAMPAIGN(n) && !r[n].leads ->
      select (other : 1 .. (1 << N) - 1);
      skip;
      d_step { if :: IN(n, other) -> elect(n, other) :: else fi }
    :: r[n].leads ->
      select (other : 0 .. N - 1);
      if
      :: d_step { REACHES(n, other) -> top = r[n].last; replicate(n, other, top, 0) }
      :: d_step { REACHES(n, other) && r[other].last + 1 < r[n].last -> top = r[other].last + 1; replicate(n, other, top, 0) }
      :: d_step { REACHES(n, other) && MAY_CACHE(n, other) -> top = r[n].last; replicate(n, other, top, 1) }
      :: true
      fi
    :: d_step { SETTLED(n) && r[n].last < ENTRIES -> changeMembers(n, 0) }
    :: d_step { SETTLED(n) && r[n].last + 1 < ENTRIES && VOTERS(CONFIG(n)) == ONLY(n) -> changeMembers(n, 1) }
    :: d_step {
      r[n].leads && writes < WRITES && r[n].last < ENTRIES && LAST(n) == CONFIG(n) ->
      writes++; r[n].log[r[n].last + 1] = LAST(n); r[n].last++; r[n].marked = 1; advance(n)
    }
    :: d_step { r[n].leads && r[n].marked -> r[n].durable = r[n].last; r[n].marked = 0; advance(n) }
    :: n == 0 && epoch < MOVES ->
      select (other : 1 .. (1 << N) - 1);
      skip;
      d_step { if :: (other & ~lost) != 0 -> target = other; some = other & ~holders; holders = holders | other; nextEpoch(some); refillerIn[epoch] = 0 :: else fi }
    :: d_step {
      REPORTS(n) && lost == 0 ->
      some = holders; holders = target;
      if
      :: (some != target || growthIn[epoch] != 0) && COUNT(target) == 2 && epoch < EPOCHS -> nextEpoch(0); doubtIn[epoch] = epoch; growthIn[epoch] = 0
      :: else
      fi
    }
    :: d_step {
      REPORTS(n) && lost != 0 && epoch < MIN(EPOCHS, ID_MAX) ->
      some = lost; lost = 0; nextEpoch(some); doubtIn[epoch] = epoch;
      refillerIn[epoch] = (COUNT(holders) == 2 && target == holders -> holders & ~some : 0)
    }
    :: d_step { reconcile(n) }
    :: d_step {
      wipes < WIPES && MAY_LOSE(n) ->
      wipes++; erase(n); wiped = wiped | ONLY(n); lost = lost | ONLY(n); nextEpoch(0)
    }
    /* The process with the former folder may even go on running. */
    :: d_step { absences < ABSENCES && MAY_LOSE(n) -> absences++; lost = lost | ONLY(n); nextEpoch(0) }
    :: d_step { IN(n, lost & ~wiped) && epoch < EPOCHS -> lost = lost & ~ONLY(n); nextEpoch(0); doubtIn[epoch] = epoch; refillerIn[epoch] = 0 }
    :: d_step { IS_LEFT_ALONE(n) -> removeLost(n, 1) }
    :: d_step { IS_LEFT_ALONE(n) -> removeLost(n, 0) }
    :: d_step { r[n].marked -> crash(n) }
    fi;
    n = 0;
    d_step {
#ifndef NO_IDS
      checkVoters();
#endif
      other = 0
    }
  }
  od
}
