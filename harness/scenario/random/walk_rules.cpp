#include "harness/scenario/random/walk_rules.hpp"

namespace faultline::scenario {
namespace {

constexpr WalkRule kWalkRules[] = {
    {"BEGIN", "writes: 2;", "clients !hold"},
    {"BEGIN", "nemesis: start-holds; writes: 2;", "clients hold"},
    {"BEGIN", "strike: {aim: rare}; heal; strike: {aim: rare};", "!clients point preferences"},

    // Some code runs only after minutes without work, or only with many keys.
    {"IDLE", "heal; await: 125s..200s; writes: {count: 1, within: <3e>}; <CHECK>", "clients"},
    {"BULK", "writes: {count: 300..1000, within: <100e>};", "clients !api"},
    {"BULK", "writes: {count: 100..300, within: <100e>};", "clients api"},

    // A round has its fault between these two. A fault lasts at least until the cluster has dealt
    // with it, unless a majority needs its node. Faults add up, since few rounds heal all of them.
    {"BEFORE", "<HEAL> <LOAD>"},
    {"AFTER", "<UNLOAD> <MEANWHILE> heal: needed; <EVENT> <CLIENTS>"},
    {"HEAL", ""},
    {"HEAL", "heal: earliest; <PAUSE>"},
    {"HEAL", "heal; <PAUSE>"},
    {"PAUSE", ""},
    {"PAUSE", "await: 0ms..<<0.01|0.3>e>;"},
    {"LOAD", "load; await: 0ms..<0.1e>;", "crowd"},
    {"UNLOAD", "await: 0ms..<0.1e>; load: off;", "crowd"},

    // A nemesis that has no rule here draws its own faults.
    {"partition", "isolate: <NODE>;"},
    {"partition", "partition: [<NODE>];"},
    {"partition", "<<cut: [<NODE>, any]|partition: [[<NODE>, any]]>|cut: {<from|to>: <NODE>}>;"},
    {"kill", "kill: <NODE>;"},
    {"kill", "restart: <NODE>;"},
    {"kill", "restart: <followers|all>;", "peers"},
    {"stop", "stop: <NODE>;"},
    {"pause", "pause: <NODE>;"},
    // Threads are held all the time, but they race only while many operations succeed. Clients then
    // read, since a restart may repair what a race has damaged.
    {"hold", "heal; await: <0.2e>..<0.6e>; read: {via: all};", "clients crowd"},
    {"hold", "await: <0.2e>..<0.6e>; read: {via: all, wait: off};", "clients crowd"},
    // A lease depends on how fast one node's clock goes, compared with those of the others.
    {"clock", "clock: {nodes: <NODE>, fault: <500|2000>}; clock: {nodes: <REST>};", "peers"},
    {"clock", "nemesis: {kind: clock};"},
    {"REST", "all except latest, fault: <500|2000>"},
    {"membership", "hand-over: {nodes: follower, <WAIT>};", "hand-over"},
    {"membership", "heal; <MEETS> remove-member: {nodes: <NODE>, <WAIT>};", "removal"},
    {"membership", "heal; <MEETS> demote: {nodes: <NODE>, <WAIT>};", "demotion"},
    {"membership", "heal; remove-member: {nodes: followers, expect: any};",
     "one-voter leader clients"},
    {"membership", "nemesis: {kind: membership};"},
    // A change of the members may meet a handover, or a leader that has just lost some links.
    {"MEETS", ""},
    {"MEETS", "hand-over: {nodes: follower, wait: off};", "hand-over"},
    {"MEETS", "<isolate: <NODE>|cut: [<NODE>, any]>;", "partition"},
    {"WAIT", "<expect: any|wait: off>"},
    {"NODE", "leader", "peers leader"},
    {"NODE", "follower", "peers leader"},
    {"NODE", "latest", "peers !first"},
    {"NODE", "any", "peers !leader"},
    {"NODE", "any", "!peers"},

    // A strike needs work to aim at: that of a client, or that of a node which has come back. The
    // first one aims at a common point, since a short run must not go by in a wait for a rare one.
    {"point", "<WORK> strike: {aim: message, nodes: <NODE>, fault: <STRIKE>};", "!first"},
    {"point", "<WORK> strike: {aim: common};"},
    {"point", "<heal;|<RESTART>> <WORK> strike: {aim: amid, nodes: latest, fault: <STRIKE>};",
     "!first"},
    {"point", "<RESTART> strike: {aim: starting, nodes: latest};", "!first kill"},
    {"point", "strike: {aim: rare};", "!first !clients"},
    {"point", "strike: {aim: rare};", "!first crowd"},
    {"RESTART", "restart: <NODE>;", "kill"},
    {"WORK", "writes: {count: 1, via: leader, wait: off};", "clients leader"},
    {"WORK", "writes: {count: 1, via: all, wait: off};", "clients !leader"},
    {"STRIKE", "kill-<before|after>"},
    {"STRIKE", "power-<before|after>", "power"},
    {"STRIKE", "isolate-<before|after>", "peers"},
    {"STRIKE", "<pause-after|delay>"},

    {"message", "<hold|drop>: {<KIND><from|to>: <NODE>};"},
    {"message", "hold: {<KIND>count: 1};"},
    {"message", "stand: follower;", "protocol"},
    {"message", "elect: {nodes: follower, within: <3e>};", "protocol"},
    // The protocols promise safety however long messages take. So this holds all of them, and lets
    // a few links through at a time.
    {"message", "hold; <DELIVERIES> <DELIVERIES> <DELIVERIES> <DELIVERIES> allow;"},
    {"DELIVERIES", "<DELIVERY> <DELIVERY> <DELIVERY>"},
    {"DELIVERY", "<AMID> allow: {<LINKS>}; await: <0.02e>; hold;"},
    {"LINKS", "<from: any, to: any|from: any|to: any|between: [any, any]>"},
    {"AMID", ""},
    {"AMID", "await: 0ms..<1e>;"},
    {"AMID", "restart: any;", "kill"},
    {"AMID", "<SEND>", "clients"},
    {"KIND", "message: all, ", "protocol"},
    {"KIND", "message: <[pre-vote, vote]|[pre-vote-reply, vote-reply]>, ", "raft"},
    {"KIND", "message: <[append, heartbeat]|[append-reply, heartbeat-reply]>, ", "raft"},
    {"KIND", "message: snapshot, ", "raft"},
    {"KIND", "message: prepare<|-reply>, ", "paxos"},
    {"KIND", "message: <accept|accept-reply|chosen>, ", "paxos"},

    // A node that is cut off keeps these writes in its log.
    {"MEANWHILE", ""},
    {"MEANWHILE", "writes: {count: <1|3|10>, via: latest, wait: off};", "clients"},
    // The wait ends with the next message of a leader, or already in the middle of an election.
    {"EVENT", "await: {message: [<ELECTION>append, heartbeat], from: up, within: <3e>};",
     "events raft"},
    {"EVENT", "await: {message: [<ELECTION>accept, heartbeat], from: up, within: <3e>};",
     "events paxos"},
    {"EVENT", "await: {leader: , within: <3e>};", "!events leader"},
    {"EVENT", "await: 0ms..<<0.01|0.3|2>e>;", "!events"},
    {"ELECTION", "<|vote, |vote-reply, >", "raft"},
    {"ELECTION", "<|prepare, |prepare-reply, >", "paxos"},

    // If clients do not wait for their answers, then their operations meet the next fault.
    {"CLIENTS", ""},
    {"CLIENTS", "<SEND>", "clients"},
    {"CLIENTS", "writes: {count: <1|3>, within: <3e>}; <CHECK>"},
    {"CLIENTS", "<SNAPSHOT> writes: {count: 1, within: <3e>}; <CHECK>"},
    {"SEND", "writes: {count: 1, via: all, wait: off};"},
    {"SEND", "read: {via: all, wait: off};"},
    {"SEND", "load; await: 0ms..<0.1e>; load: off;"},
    {"SNAPSHOT", "await: {snapshot: , within: <3e>};", "snapshots"},
    {"CHECK", ""},
    {"CHECK", "read: {via: all, wait: off};", "clients"},
    {"CHECK", "read: {via: all, wait: off}; compare;", "clients"},

    // Most rules of a protocol are about a change of the leader, so half of the rounds make one.
    // The old leader's last writes reach only some nodes, and clients ask its successor before any
    // node has heard from it. Then the old leader returns, in one direction first.
    {"TERM", "<HEAL> name: {old: leader}; <REACH> <LAST> <LEAVE> heal: needed; <NEXT> <RETURN>",
     "peers leader message clients !crowd"},
    {"REACH", "<|hold: {to: old};>"},
    {"REACH", "hold: {<ORDERS>from: old}; <|allow: {from: old, to: follower};>"},
    {"LAST", "writes: {count: <1|3>, via: old, wait: off}; await: <0.02e>;"},
    {"LEAVE", "<kill|restart>: old;", "kill"},
    {"LEAVE", "pause: old;", "pause"},
    {"LEAVE", "hold: {from: old}; <|hold: {to: old};>"},
    {"NEXT", "await: {new-leader: , within: <3e>}; <CLIENTS>", "!events"},
    {"NEXT",
     "hold: {<ORDERS>}; <|<RIVALS>> await: {<ORDERS>from: up except old, within: <3e>}; <ASK>"
     "allow: {from: latest, to: up}; <CLIENTS>",
     "events"},
    {"RIVALS",
     "hold: {<VOTES>}; await: {<VOTES>within: <2e>};"
     "await: {<VOTES>from: all except latest, within: <1e>}; allow: {<VOTES>from: latest};"
     "await: <0.02e>; <AMID> allow: {<VOTES>}; await: <0.2e>;"},
    {"RETURN", "<ASK> allow: {<from|to>: old}; await: <0.01e>; <|allow;>"},
    {"ASK", "read: {via: all, wait: off}; await: <0.01e>;", "clients"},
    {"ORDERS", "message: [append, heartbeat, snapshot], ", "events raft"},
    {"ORDERS", "message: [accept, heartbeat, snapshot, chosen], ", "events paxos"},
    {"VOTES", "message: vote, ", "raft"},
    {"VOTES", "message: prepare, ", "paxos"},

    // With the workload `api`, every other round compares the answers. A node can come by its data
    // in three ways: from the leader's log, from the leader's snapshot, and from its own disk.
    {"ANSWERS", "heal; writes: 10..40; <|<ABSENCE>> <|writes: 1..10;> <COMPARE>"},
    {"COMPARE", "compare: <ACROSS>;", "!hold"},
    {"COMPARE", "nemesis: stop-holds; compare: <ACROSS>; nemesis: start-holds;", "hold"},
    {"ABSENCE", "<AWAY>: follower; writes: 10..40; <SNAPSHOT> heal;", "peers leader away"},
    {"ACROSS", "leaders", "peers leader"},
    {"ACROSS", "nodes", "!peers"},
    {"ACROSS", "nodes", "!leader"},
    {"ACROSS", "restart", "kill"},

    // A twin can put only a few concurrent or unanswered calls in order. So these rounds send
    // writes that race, that a node misses, that take long, or whose leader is lost, and then read.
    // Each step `name` begins a round, and a budget cuts such a walk only there.
    {"RACES", "<SOME_RACES> <SOME_RACES> <SOME_RACES>"},
    {"SOME_RACES", "name: {a: any}; repeat: {times: 8, steps: [<RACE>, read: {via: a}]};"},
    {"EPISODES",
     "name: {a: <NODE>}; <AWAY>: a; await: {leader: , within: <10e>}; <MISSED> <BACK> <SETTLE>",
     "peers leader away"},
    {"EPISODES", "<SLOW> <SLOW> <SLOW> <SLOW>", "peers leader packet"},
    {"EPISODES",
     "name: {a: leader}; writes: {count: <1|2>, via: a, wait: off}; await: 0ms..<0.01e>;"
     "<AWAY>: a; await: <<0.3|1|3>e>; heal; <SETTLE> read: {via: all};",
     "peers leader away"},
    {"EPISODES",
     "writes: {count: <1|2>, via: any, wait: off}; await: 0ms..<0.01e>; restart: all;"
     "await: {ready: , within: <10e>}; writes: {count: 1}; compare: twin; read: {via: all};",
     "kill"},
    // A new leader may not have applied the last writes yet. Slow links make that time longer.
    {"EPISODES", "<TAKEOVER> <TAKEOVER> <TAKEOVER>", "peers leader away"},
    {"TAKEOVER",
     "name: {a: leader}; <DELAY> writes: {count: 1, within: <10e>}; <AWAY>: a;"
     "await: {new-leader: , within: <10e>}; read: {via: leader, wait: off};"
     "writes: {count: 2, via: leader, expect: any}; heal; <SETTLE>"},
    {"DELAY", "packet: {fault: delay <0.1e>, from: all};", "packet"},
    {"RACE", "writes: {<count: 2..3, via: a|count: 1, via: all>, expect: any}"},
    {"MISSED", "writes: {count: 8, via: leader, within: <10e>};"},
    {"BACK", "read: {via: a}; heal;"},
    {"BACK", "read: {via: a, wait: off}; heal;"},
    {"SLOW",
     "name: {a: leader}; packet: {fault: delay <<0.25|0.5|1>e>, from: followers, to: a};"
     "writes: {count: 2, via: a, expect: any}; heal; <SETTLE> read: {via: leader};"},
    {"SETTLE", "await: {leader: , within: <10e>}; writes: {count: 1, via: leader}; compare: twin;"},

    {"FAILOVER", "<AWAY>: leader; await: new-leader; await: <1e>..<4e>;"},
    {"AWAY", "kill", "kill"},
    {"AWAY", "stop", "stop"},
    {"AWAY", "pause", "pause"},
    {"AWAY", "isolate", "partition"},
};

}  // namespace

std::span<const WalkRule> walk_rules() {
  return kWalkRules;
}

}  // namespace faultline::scenario
