/* The seat protocol as roles/replicator implements it: one mailbox, the holders A and B, optionally a third copy C.
 *
 * A set of messages is a bit mask. Each d_step is atomic, and any fault can happen between two of them. Comments name
 * the code that a step stands for. The settings come from the environment, so that one compilation serves all runs.
 */

/* VARIANT is a sum of these; 0 is the implementation. First the mutations, which show that each property can fail. */
#define NO_QUARANTINE    1     /* a sync removes messages without linking them */
#define TOMBSTONES_FIRST 2     /* the primary applies the replica's tombstones before it salvages */
#define NO_SALVAGE       4     /* the quarantine of a replica is never returned */
#define ONE_WAY          8     /* the primary ignores the replica's tombstones */
#define NO_RANK          16    /* a holder with the newer copy does not veto */
#define ALWAYS_FILLED    32    /* an empty disk counts as filled */
#define NO_JUMP          64    /* UIDNEXT stays as it is after an unplanned promotion */
#define INELIGIBLE_VETO  128   /* a holder that cannot take the address vetoes */
#define ENDLESS_RETRY    256   /* a sync is repeated while the quarantine has entries */
/* Changes to the environment and to the properties. */
#define NO_MISTAKES      512   /* no unnoticed freeze, and no forced promotion */
#define BAD_MAILBOX      1024  /* one more fault: the mailbox cannot be synced (Link.bad) */
#define HOLD_DOWN        2048  /* a holder that has lost the seat is held down, for any length of time */
#define STRICT_MOVE      4096  /* demand S1 even if the new file of a moved message is lost before a sync */
#define STRICT_RANK      8192  /* demand S4 even for a holder whose keepalived is stopped */
#define NO_RELAY         16384 /* no third mail server relays reports while the link is cut */
/* Mutations that make UIDs collide. */
#define STAY_INTACT      32768  /* a node that names a successor stays intact */
#define ANY_PROCESS      65536  /* the successor is a node, not a process */
#define RAISE_NO_GAP     131072 /* the primary raises UIDNEXT to exactly that of another copy */
#define SHARED_BLOCKS    262144 /* both holders take the same block of a row */
#define NO_COUNT         524288 /* the row does not depend on the count of promotions */
#define HELD_REFUSES     1048576 /* a holder that is held down does not take over */

/* CHECK is a sum of these. */
#define S1        1    /* a message that was not deleted exists, unless faults took it from every disk that held it */
#define S2        2    /* at rest and healed: one primary, equal copies, nothing missing, empty quarantines */
#define S3        4    /* a deleted message is not served by a node that logged the deletion; at rest, is on none */
#define S4        8    /* an incomplete copy does not displace a complete one that serves, or was promoted last */
#define S5        16   /* a replaced disk is not served before one sync has completed, except by force */
#define S6        32   /* no UID is given to two messages */
#define L         64   /* at rest: if a filled holder is up, not isolated and eligible, some holder serves */
#define ASCENDING 128  /* a connected primary gives out no UID below one that was given out before */

int variant; short check;
byte budget;  /* faults that are left */
byte M, N;    /* messages, 1 to 3; copies, 2 or 3 */

#define ON(v)         (variant & (v))
#define CHECKED(p)    (check & (p))
#define FAIL(p)       printf("VIOLATED %d\n", p); assert(false)
#define WHEN(c, s)    if :: (c) -> s :: else fi
#define REQUIRE(p, c) WHEN(CHECKED(p) && !(c), FAIL(p))
#define SUBSET(a, b)  (((a) & ~(b)) == 0)
#define ANY(f)        (f(0) | f(1) | f(N - 1))
#define EVERY(f)      (f(0) && f(1) && f(N - 1))

/* uid_blocks.py. The gap is worth more UIDs than all messages of a run can use. */
#define UIDS          CHECKED(S6 + ASCENDING)
#define UID_GAP       10
#define BLOCK         (2 * UID_GAP)
#define ROW           (2 * BLOCK)
#define CYCLE         (8 * ROW)
#define offset(x)     ((ON(NO_COUNT) -> 0 : disk[x].promotions % 8 * ROW) + (ON(SHARED_BLOCKS) -> 0 : (x) * BLOCK))
#define jump(x, uid)  ((uid) + UID_GAP + (offset(x) + 100 * CYCLE - (uid) - UID_GAP) % CYCLE)

/* PROMOTING and STARTING are inside the step "promotes". */
mtype = { REPLICA, PRIMARY, SUSPECT, CLOSING };
#define LINKING 1
#define INDEXED 2
#define LOGGED  3

typedef Disk {
  byte box, kept, tomb;      /* the mailbox, the quarantine, the tombstones */
  byte epoch, floor;         /* of the seat. A floor is named by the epoch that began it */
  byte promotions;           /* of the seat: how many were unplanned */
  byte jumped;               /* the mailbox's register FLOOR: the floor of its last jump */
  short uidnext;
  byte logged;               /* observer: deletions that this disk was told of, purged or not */
  bit own, filled;
  bit blank                  /* observer: replaced, and no sync has completed */
};
typedef Request {            /* an apply that holds the lock of the mailbox */
  byte stage, box, tomb, jumped;
  short uidnext
};
typedef Node {
  mtype role = REPLICA;
  byte held;                 /* observer: undeleted messages that this disk held, and that no fault took from it */
  bit down, isolated, ineligible, intact, opened;
  bit held_down;             /* vrrp-checker keeps it from preempting a primary */
  bit draining;              /* the gate is closed, but a session may still write */
  bit handed_over            /* State.successor names the other holder */
};
Disk disk[3], snapshot;
Request request[3];
Node node[3];
byte clock = 1, snapshot_of, k;
bit cut, bad;
byte acked, deleted, purged;  /* observers from here on */
byte current = 1, last = 1;   /* node + 1 that has the clients; that was promoted last */
bit misled;
bit moved;                    /* m1 is m0 in another folder, so either of them satisfies S1 for m1 */
short given[UID_GAP];         /* 4 * UID + message, for each UID that was given out */
byte given_count;

#define other(x)     ((x) == 0 -> 1 : 0)
#define up(x)        (!node[x].down)
#define online(x)    (up(x) && !node[x].isolated)
#define linked(x, y) (online(x) && online(y) && !(cut && (x) + (y) == 1))
#define hears(x, y)  (ON(NO_RELAY) -> linked(x, y) : online(x) && online(y))
#define serves(x)    (node[x].role == PRIMARY || node[x].role == SUSPECT)
#define sends(x)     (node[x].role == PRIMARY || node[x].role == CLOSING)
#define eligible(x)  ((x) < 2 && !node[x].ineligible)
#define rank(x)      (disk[x].epoch * 4 + disk[x].own * 2 + ((x) == 0))
#define newer(y, x)  (hears(x, y) && disk[y].epoch > disk[x].epoch)
#define informed(x)  (!newer(other(x), x) && !(N == 3 && newer(2, x)))  /* _follow_epoch runs first in each step */
#define claimed(x)   (hears(x, other(x)) && sends(other(x)))
#define outranks(y, x) (hears(x, y) && disk[y].filled && (eligible(y) || ON(INELIGIBLE_VETO)) && rank(y) > rank(x) \
                        && !node[x].handed_over && !node[y].handed_over && !ON(NO_RANK))
#define successor(x) (node[other(x)].handed_over && disk[other(x)].epoch == disk[x].epoch && disk[other(x)].floor)
#define uninterrupted(x) (disk[x].own && node[x].intact)
#define candidate(x) (node[x].role == REPLICA && up(x) && eligible(x) && informed(x) && !claimed(x) \
                      && !(node[x].held_down && ON(HELD_REFUSES)))
#define paired(p, r) (sends(p) && node[r].role == REPLICA && linked(p, r) && disk[p].epoch == disk[r].epoch)
#define syncing(p, r) (paired(p, r) && node[p].opened && !node[r].draining && !request[r].stage && !bad)
#define files(x)     (disk[x].box | disk[x].kept)
#define returnable(x) (disk[x].kept & ~disk[x].box & ~disk[x].tomb)
#define releasable(x) (disk[x].kept & (disk[x].box | disk[x].tomb))
#define equal(p, r)  (disk[p].box == disk[r].box && disk[p].tomb == disk[r].tomb && disk[p].jumped == disk[r].jumped \
                      && disk[p].uidnext == disk[r].uidnext)
#define held(x)      node[x].held
#define content(set) ((set) | (moved && ((set) & 1) -> 2 : 0))
#define logged(x)    disk[x].logged
#define complete(x)  (SUBSET(acked & ~deleted, files(x)) && SUBSET(deleted, logged(x)))
#define displaces(x, y) (complete(y) && !complete(x))

inline store(x, msg) { disk[x].box = disk[x].box | (1 << msg); held(x) = content(held(x) | (1 << msg)) & ~deleted }

inline append(x, msg) {
  store(x, msg);
  if
  :: UIDS ->
    for (k : 1 .. given_count) {
      REQUIRE(S6, given[k - 1] / 4 != disk[x].uidnext || given[k - 1] % 4 == msg);
      REQUIRE(ASCENDING, given[k - 1] / 4 <= disk[x].uidnext || node[x].role != PRIMARY)
    };
    given[given_count] = 4 * disk[x].uidnext + msg; given_count++; disk[x].uidnext++
  :: else
  fi
}

inline bury(x, set) { disk[x].tomb = disk[x].tomb | set; logged(x) = logged(x) | set; disk[x].box = disk[x].box & ~set }
inline release(x) { disk[x].kept = disk[x].kept & ~releasable(x) }

inline end_sync(x) {
  request[x].stage = 0; request[x].box = 0; request[x].tomb = 0; request[x].jumped = 0;
  request[x].uidnext = 0
}
inline lose_clients(x) { WHEN(current == x + 1, current = 0) }
inline lose_history(x) { WHEN(last == x + 1, last = 0) }
inline take_clients(x) { WHEN(CHECKED(S4) && !misled && online(x), current = x + 1; last = x + 1) }
inline mislead() { misled = 1; current = 0; last = 0 }
inline close_gate(x) { WHEN(serves(x) && node[x].opened, node[x].draining = 1); lose_clients(x) }
inline demote(x) {
  WHEN(ON(HOLD_DOWN) && x == 0 && node[x].role != REPLICA, node[x].held_down = 1);
  close_gate(x); node[x].role = REPLICA; node[x].opened = 0
}
inline lose_address(x) { WHEN(serves(x), close_gate(x); node[x].role = CLOSING) }
inline end_process(x) {
  node[x].handed_over = 0; end_sync(x); WHEN(!ON(ANY_PROCESS) && x < 2, node[other(x)].handed_over = 0)
}
inline crash(x) { demote(x); end_process(x); node[x].down = 1; node[x].draining = 0; node[x].intact = 0 }
inline count_promotions(d, s) { WHEN(s.promotions > d.promotions, d.promotions = s.promotions) }
inline wipe(d) {
  d.box = 0; d.kept = 0; d.tomb = 0; d.floor = 0; d.jumped = 0; d.uidnext = 0; d.logged = 0;
  d.own = 0; d.filled = 0; d.blank = 0
}
/* SeatStore.load: the system disk keeps the epoch and the count of promotions, so they never go back. */
inline copy_disk(d, s) {
  d.box = s.box; d.kept = s.kept; d.tomb = s.tomb; d.floor = s.floor; d.jumped = s.jumped;
  d.uidnext = s.uidnext; d.logged = s.logged; d.filled = s.filled; d.blank = s.blank;
  WHEN(s.epoch < d.epoch, d.floor = 0);
  d.own = s.own && s.epoch >= d.epoch; WHEN(s.epoch > d.epoch, d.epoch = s.epoch);
  count_promotions(d, s)
}
inline replace_disk(x) {
  crash(x); wipe(disk[x]); disk[x].blank = 1; disk[x].filled = (ON(ALWAYS_FILLED) != 0); held(x) = 0; lose_history(x)
}

inline new_epoch(x) { clock++; disk[x].epoch = clock; disk[x].own = 1 }

inline promote(x) {  /* election._promote */
  k = other(x);
  REQUIRE(S4, !(displaces(x, k)
                && (current == k + 1 || (last == k + 1 && linked(x, k) && (eligible(k) || ON(STRICT_RANK))))));
  if
  :: disk[x].floor && hears(x, k) && (successor(x) || uninterrupted(x))
  :: else -> disk[x].floor = clock + 1; WHEN(UIDS, disk[x].promotions++)
  fi;
  node[x].held_down = 0;
  new_epoch(x); node[x].role = PRIMARY; node[x].intact = 1; node[x].handed_over = 0; node[x].draining = 0;
  take_clients(x)
}

inline open(x) {  /* opening.open_mailbox */
  if
  :: disk[x].jumped != disk[x].floor ->
    disk[x].jumped = disk[x].floor;
    WHEN(UIDS && !ON(NO_JUMP), disk[x].uidnext = jump(x, disk[x].uidnext));
    WHEN(returnable(x) & 1, append(x, 0)); WHEN(returnable(x) & 2, append(x, 1)); WHEN(returnable(x) & 4, append(x, 2))
  :: else
  fi;
  node[x].opened = 1
}

#define STEP(guard, text, effect)  d_step { (guard) -> printf text; effect; k = 0 }
#define FAULT(guard, text, effect) STEP(budget && (guard), text, budget--; effect)
#define pick(set, m) ((set) & (1 << m))

/* ---- The protocol: the steps of one node, and those of a pair. */

#define RECEIVE(m) STEP(request[i].stage == LINKING && pick(request[i].box & ~disk[i].box, m), \
                        ("sync stores m%d on %c\n", m, 'A' + i), store(i, m))

proctype Copy(byte i) {
  do
  :: STEP(candidate(i) && online(i) && disk[i].filled && !outranks(other(i), i), ("%c promotes\n", 'A' + i), promote(i))
  :: STEP(node[i].role != REPLICA && !node[i].opened && !request[i].stage, ("%c opens the mailbox\n", 'A' + i), open(i))
  /* election._serve */
  :: STEP(node[i].role == SUSPECT && hears(i, other(i)) && informed(i), ("%c resumes\n", 'A' + i),
          node[i].role = PRIMARY; take_clients(i))
  :: STEP(node[i].role == SUSPECT && online(i) && !hears(i, other(i)) && informed(i),
          ("%c resumes in a new epoch\n", 'A' + i), new_epoch(i); node[i].role = PRIMARY; take_clients(i))
  :: STEP(node[i].role == CLOSING, ("%c closes without a successor\n", 'A' + i), demote(i))
  :: STEP(node[i].draining, ("the last session on %c ends\n", 'A' + i), node[i].draining = 0)

  /* Replica.apply. It goes on without the sender, and after a promotion. A file that the index no longer lists is a
   * stray until it is removed, and strays go to the quarantine. */
  :: RECEIVE(0) :: RECEIVE(1) :: RECEIVE(2)
  :: STEP(request[i].stage == LINKING && SUBSET(request[i].box, disk[i].box),
          ("sync writes the index on %c\n", 'A' + i),
          disk[i].kept = disk[i].kept | (disk[i].box & request[i].tomb); disk[i].box = request[i].box;
          disk[i].uidnext = request[i].uidnext; request[i].stage = INDEXED)
  :: STEP(request[i].stage == INDEXED, ("sync writes the catalog on %c\n", 'A' + i),
          bury(i, request[i].tomb); disk[i].jumped = request[i].jumped;
          end_sync(i); request[i].stage = LOGGED)
  :: STEP(request[i].stage == LOGGED, ("sync to %c ends\n", 'A' + i),
          release(i); end_sync(i); disk[i].filled = 1; disk[i].blank = 0)
  od
}

#define compared     (syncing(p, r) && disk[p].uidnext >= disk[r].uidnext)
#define extra        (disk[r].box & ~disk[p].box & ~disk[p].tomb)
#define wanted       (ON(NO_SALVAGE) -> 0 : files(r) & ~disk[r].tomb & ~disk[p].box & ~disk[p].tomb)
#define RESTORE(m)   STEP(pick(returnable(p), m) && syncing(p, r), ("%c restores m%d\n", 'A' + p, m), append(p, m))
#define SALVAGE(m)   STEP(pick(wanted & disk[r].kept, m) && compared, ("m%d is salvaged from %c\n", m, 'A' + r), \
                          append(p, m))

proctype Pair(byte p; byte r) {
  do
  :: STEP(newer(p, r), ("%c follows the epoch of %c\n", 'A' + r, 'A' + p),  /* election._follow_epoch */
          REQUIRE(S4, !(current == r + 1 && p < 2 && displaces(p, r))); demote(r);
          WHEN(UIDS && disk[r].floor != disk[p].floor, disk[r].promotions++);
          disk[r].epoch = disk[p].epoch; disk[r].floor = disk[p].floor; disk[r].own = 0;
          count_promotions(disk[r], disk[p]); node[r].handed_over = 0; node[r].intact = 0)
  /* election._close. Link.is_in_sync and Link.is_idle leave a bad mailbox out, and the floor is then given up. */
  :: STEP(node[p].role == CLOSING && r < 2 && paired(p, r) && !node[p].draining
          && (bad || (equal(p, r) && !request[r].stage && !disk[r].kept && !node[r].draining)),
          ("%c names %c as its successor\n", 'A' + p, 'A' + r), demote(p); node[p].handed_over = 1; last = 0;
          WHEN(bad, disk[p].floor = 0); WHEN(!ON(STAY_INTACT), node[p].intact = 0))
  :: STEP(bad && paired(p, r) && !disk[r].filled, ("%c counts as filled\n", 'A' + r), disk[r].filled = 1)

  /* Sync._compare and Sync._merge */
  :: RESTORE(0) :: RESTORE(1) :: RESTORE(2)
  :: STEP(!SUBSET(extra, disk[r].kept) && syncing(p, r), ("%c links what %c lacks\n", 'A' + r, 'A' + p),
          disk[r].kept = disk[r].kept | extra)
  :: STEP(disk[p].uidnext < disk[r].uidnext && syncing(p, r), ("%c raises UIDNEXT to that of %c\n", 'A' + p, 'A' + r),
          disk[p].uidnext = (ON(RAISE_NO_GAP) -> disk[r].uidnext : jump(p, disk[r].uidnext)))
  :: SALVAGE(0) :: SALVAGE(1) :: SALVAGE(2)
  :: STEP(!SUBSET(disk[r].tomb, disk[p].tomb) && compared && !ON(ONE_WAY) && (!wanted || ON(TOMBSTONES_FIRST)),
          ("tombstones go from %c to %c\n", 'A' + r, 'A' + p), bury(p, disk[r].tomb))

  /* Sync._send and Replica._quarantine. It need not follow the salvage: the primary may lose a file after that. */
  :: STEP(compared && (ON(ONE_WAY) || SUBSET(disk[r].tomb, disk[p].tomb))
          && (disk[p].box != disk[r].box || !SUBSET(disk[p].tomb, disk[r].tomb) || disk[p].uidnext != disk[r].uidnext
              || disk[p].jumped != disk[r].jumped
              || !disk[r].filled || disk[r].blank || releasable(r) || (ON(ENDLESS_RETRY) && disk[r].kept)),
          ("sync from %c to %c begins\n", 'A' + p, 'A' + r),
          WHEN(!ON(NO_QUARANTINE), disk[r].kept = disk[r].kept | extra);
          request[r].stage = LINKING; request[r].box = disk[p].box; request[r].tomb = disk[p].tomb;
          request[r].uidnext = disk[p].uidnext; request[r].jumped = disk[p].jumped)
  :: STEP(releasable(p) && syncing(p, r) && equal(p, r), ("%c releases its quarantine\n", 'A' + p), release(p))
  od
}

/* ---- Users, faults and time. None of these steps has to happen. */

#define b           (1 << m)
#define writable(x) ((serves(x) && node[x].opened) || node[x].draining)
#define settled(x)  ((disk[x].tomb & ~disk[x].kept & b) && online(x) && !request[x].stage)

inline forget(x) { held(x) = held(x) & ~deleted }
inline forget_deleted() { forget(0); forget(1); forget(2) }
inline end_move() {
  WHEN(moved, moved = 0; held(0) = held(0) & files(0); held(1) = held(1) & files(1); held(2) = held(2) & files(2))
}

proctype Message(byte i; byte m) {
  do
  :: STEP(acked == b - 1 && writable(i), ("%c stores m%d\n", 'A' + i, m), append(i, m); acked = acked | b)
  /* The expunge record in Dovecot's log counts as the tombstone, because observe() reads it before any sync. */
  :: STEP((disk[i].box & b) && writable(i), ("user deletes m%d on %c\n", m, 'A' + i),
          deleted = deleted | b; end_move(); bury(i, b); forget_deleted())
  :: STEP(m == 1 && acked == 1 && !deleted && (disk[i].box & 1) && writable(i),
          ("user moves m0 to m1 on %c\n", 'A' + i),
          moved = 1; held(0) = content(held(0)); held(1) = content(held(1)); held(2) = content(held(2));
          append(i, 1); acked = 3; deleted = 1; bury(i, 1); forget_deleted())
  :: FAULT(files(i) & b, ("%c loses the file of m%d\n", 'A' + i, m),
           WHEN(m == 1 && !ON(STRICT_MOVE), end_move());
           disk[i].box = disk[i].box & ~b; disk[i].kept = disk[i].kept & ~b;
           held(i) = held(i) & ~content(b) | content(files(i)) & ~deleted)
  :: FAULT(writable(i) && (acked & ~purged & ~disk[i].box & ~disk[i].tomb & b),
           ("the journal replays m%d to %c\n", m, 'A' + i), append(i, m))
  /* The retention time has passed: no sync, journal entry or usable snapshot is older than the deletion. */
  :: STEP(i == 0 && EVERY(settled) && !((snapshot.box | snapshot.kept) & b), ("the tombstone of m%d is purged\n", m),
          disk[0].tomb = disk[0].tomb & ~b; disk[1].tomb = disk[1].tomb & ~b; disk[2].tomb = disk[2].tomb & ~b;
          purged = purged | b)
  od
}

proctype Machine(byte i) {
  do
  :: FAULT(up(i), ("%c crashes\n", 'A' + i), crash(i))
  :: FAULT(up(i), ("the replicator of %c restarts\n", 'A' + i), end_process(i);  /* Seats._resume */
           if :: serves(i) -> node[i].role = SUSPECT :: else -> demote(i); node[i].intact = 0 fi)
  :: FAULT(!node[i].isolated, ("%c is isolated or frozen\n", 'A' + i), node[i].isolated = 1; lose_clients(i);
           if :: serves(i) -> node[i].role = SUSPECT :: else -> demote(i) fi)
  :: FAULT(request[i].stage, ("sync to %c breaks\n", 'A' + i), end_sync(i))
  :: FAULT(serves(i), ("%c loses the address\n", 'A' + i), lose_address(i))
  :: FAULT(eligible(i), ("keepalived stops on %c\n", 'A' + i), node[i].ineligible = 1; lose_address(i))
  :: FAULT(true, ("%c gets an empty mail disk\n", 'A' + i), replace_disk(i))
  :: FAULT(true, ("%c is reinstalled\n", 'A' + i), replace_disk(i); disk[i].epoch = 0;
           disk[i].promotions = 0)
  :: FAULT(!snapshot_of, ("snapshot of %c\n", 'A' + i), snapshot_of = i + 1; copy_disk(snapshot, disk[i]))
  :: STEP(snapshot_of == i + 1, ("%c is rolled back\n", 'A' + i),
          WHEN(snapshot.epoch > disk[i].epoch, mislead());  /* a reinstalled node has denied this epoch */
          crash(i); copy_disk(disk[i], snapshot); wipe(snapshot); snapshot.epoch = 0; snapshot.promotions = 0;
          snapshot_of = 0;
          held(i) = content(files(i)) & ~deleted; lose_history(i))
  /* S4 is not promised after these two. An empty mailbox gets a new UIDVALIDITY, so runs with UIDs leave it out. */
  :: FAULT(!ON(NO_MISTAKES) && online(i) && sends(i), ("%c is frozen and will not notice\n", 'A' + i),
           node[i].isolated = 1; mislead())
  :: FAULT(!ON(NO_MISTAKES) && candidate(i) && (disk[i].filled || !UIDS), ("%c is promoted by force\n", 'A' + i),
           mislead(); disk[i].filled = 1; disk[i].blank = 0; promote(i))
  /* A failback is no fault, but ends the hold-down, so each one needs a fault before it. */
  :: STEP(i == 0 && node[0].held_down && paired(1, 0) && equal(1, 0) && eligible(0), ("the hold-down of A ends\n"),
          node[0].held_down = 0; lose_address(1))
  :: STEP(node[i].down, ("%c boots\n", 'A' + i), node[i].down = 0)
  :: STEP(node[i].isolated, ("%c is back\n", 'A' + i), node[i].isolated = 0)
  :: STEP(node[i].ineligible, ("keepalived starts on %c\n", 'A' + i), node[i].ineligible = 0)
  od
}

/* ---- The properties. At rest means that the protocol has no step left; "pan -a" shows that it always gets there. */

#define idle3        (!enabled(5) && !enabled(6) && !enabled(7) && !enabled(8) && !enabled(9))
#define at_rest      (!enabled(1) && !enabled(2) && !enabled(3) && !enabled(4) && (N == 2 || idle3))
#define able(x)      (online(x) && disk[x].filled && eligible(x))
#define healed       (EVERY(online) && !cut && !bad && (able(0) || able(1)))
#define converged(x) (disk[x].box == disk[0].box && !disk[x].kept && disk[x].filled)
#define nothing_missing SUBSET(ANY(held), content(disk[0].box))
#define serving(x)   (online(x) && serves(x))
#define revived(x)   (writable(x) -> disk[x].box & logged(x) : 0)
#define hollow(x)    (serves(x) && disk[x].blank && !request[x].stage)
#define NEVER(p, condition) d_step { CHECKED(p) && (condition) -> FAIL(p) }

init {
  byte x, y;
  atomic {
    c_code {
      now.variant = atoi(getenv("VARIANT")); now.check = atoi(getenv("CHECK")); now.budget = atoi(getenv("FAULTS"));
      now.M = atoi(getenv("MESSAGES")); now.N = atoi(getenv("COPIES"));
    };
    node[0].role = PRIMARY; node[0].intact = 1; node[0].opened = 1; disk[0].own = 1;
    for (x : 0 .. N - 1) { disk[x].epoch = 1; disk[x].floor = 1; disk[x].jumped = 1; disk[x].filled = 1; run Copy(x) };
    for (x : 0 .. N - 1) { for (y : 0 .. N - 1) { WHEN(x != y, run Pair(x, y)) } };
    for (x : 0 .. N - 1) { run Machine(x); for (y : 0 .. M - 1) { run Message(x, y) } }
  };
accept:  /* so any cycle is an error */
  do
  :: FAULT(!cut, ("the link is cut\n"), cut = 1)
  :: FAULT(up(0) && up(1), ("both crash\n"), crash(0); crash(1))
  :: FAULT(ON(BAD_MAILBOX) && !bad, ("the mailbox cannot be synced\n"), bad = 1)
  :: STEP(cut, ("the link is back\n"), cut = 0)
  :: STEP(bad, ("the mailbox can be synced again\n"), bad = 0)
  :: NEVER(S1, !SUBSET(ANY(held), content(ANY(files))))
  :: NEVER(S2, healed && !(serves(0) + serves(1) == 1 && EVERY(converged) && nothing_missing) && at_rest)
  :: NEVER(S3, ANY(revived) || ((ANY(files) & ANY(logged)) && healed && at_rest))
  :: NEVER(S5, ANY(hollow))
  :: NEVER(L, (able(0) || able(1)) && !ANY(serving) && at_rest)
  od
}
