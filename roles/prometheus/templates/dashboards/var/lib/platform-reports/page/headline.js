// SPDX-License-Identifier: GPL-3.0-or-later
// The entry page's headline is made of the states below it, so that it cannot disagree with them.
const SHOWN = 4;
const states = ["critical", "warning"].flatMap(level => [...document.querySelectorAll(`section .${level}`)]);
const sentences = [...new Set(states.map(state => state.dataset.says ?? state.innerText))];
const more = sentences.length > SHOWN ? ` And ${sentences.length - SHOWN} more.` : "";
const headline = document.querySelector("#status strong");
headline.className = states[0]?.className ?? "good";
headline.textContent = sentences.slice(0, SHOWN).join(" ") + more || "Everything on this page is healthy.";
