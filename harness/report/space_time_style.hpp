// The style of a space-time diagram: for light and dark screens and for paper.
#pragma once

namespace faultline {

inline constexpr const char* kSpaceTimeStyle = R"(<style>
svg{--paper:#fff;--ink:#1f2430;--quiet:#5a6372;--line:#c9ced6;--stripe:#f6f7f9;--glow:#fff3c9;
--message:#2456b8;--bad:#b91c1c;--good:#136c43;--lead:#e0a100;--fault:#6a46ad}
@media screen and (prefers-color-scheme:dark){
svg{--paper:#14171c;--ink:#e3e6ec;--quiet:#a0a9b8;--line:#3b424e;--stripe:#1a1e25;--glow:#3a3012;
--message:#8ab0ff;--bad:#ff7b72;--good:#5bd19a;--lead:#c08a10;--fault:#b79cf0}}
text{font:11px "DejaVu Sans Mono",Menlo,Consolas,monospace;fill:var(--ink);unicode-bidi:isolate}
.title{font-size:15px;font-weight:bold}.head{font-weight:bold}
.note,.at,.commit text{fill:var(--quiet)}
.paper{fill:var(--paper)}.stripe{fill:var(--stripe)}.marked{fill:var(--glow)}
.life{stroke:var(--line);stroke-width:1.5}.gap{stroke:var(--quiet);stroke-dasharray:2 4}
.leader{stroke:var(--lead);stroke-width:6}
.paused{stroke:var(--fault);stroke-width:6;stroke-dasharray:2 2}
.down{stroke:var(--bad);stroke-width:3;stroke-dasharray:2 5}
.arrow{stroke:var(--message);fill:none;stroke-width:1.2}.lost .arrow{stroke:var(--bad)}
.dot{fill:var(--quiet)}.operation .dot{fill:var(--message)}.finding .dot{fill:var(--bad)}
.log .label{fill:var(--good)}.log .dot{fill:var(--good)}.lost .label{fill:var(--bad)}
.fault .label{fill:var(--fault);font-weight:bold}.finding .label{fill:var(--bad);font-weight:bold}
.state .label{font-weight:bold}
</style>
)";

}  // namespace faultline
