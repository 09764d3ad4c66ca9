// Copies what a button stands beside, opens directories in place, counts down, and keeps a page as the server sees
// it. The page is whole without this.
"use strict";

document.documentElement.classList.add("scripted");

document.addEventListener("click", async (event) => {
  const button = event.target.closest("button[data-copy]");
  if (!button) {
    return;
  }
  const label = button.firstChild;
  const text = document.getElementById(button.dataset.copy);
  try {
    await navigator.clipboard.writeText(text.textContent);
    label.data = "Copied";
  } catch {
    // without a secure connection browsers keep their clipboard to themselves: the next best is a selection
    getSelection().selectAllChildren(text);
    label.data = "Selected";
  }
  setTimeout(() => { label.data = "Copy"; }, 2000);
});

const live = document.getElementById("live");
if (live) {
  const announcement = document.getElementById("announcement");
  const lost = document.getElementById("lost");
  const source = new EventSource(location.pathname + location.search);
  source.addEventListener("open", () => { lost.hidden = true; });
  source.addEventListener("error", () => { lost.hidden = false; });
  source.addEventListener("update", (event) => {
    const told = JSON.parse(event.data);
    lost.hidden = true;
    const fresh = document.createElement("div");
    fresh.innerHTML = told.html;
    merge(live, fresh);
    live.querySelectorAll("details[data-below][open]").forEach(grow);
    document.title = told.title;
    if (announcement.textContent !== told.announcement) {
      announcement.textContent = told.announcement;
    }
  });
}

document.addEventListener("toggle", ({ target }) => {
  if (target.dataset.below && target.open) {
    grow(target);
  }
}, true);

// Shows the keys of a directory where it stands.
async function grow(directory) {
  const answer = await fetch(directory.dataset.below, { headers: { Accept: "text/html" } });
  const page = new DOMParser().parseFromString(await answer.text(), "text/html");
  const fresh = page.getElementById("tree");
  if (!fresh) {
    return;
  }
  fresh.removeAttribute("id");
  fresh.dataset.grown = "true";
  const known = directory.querySelector(":scope > [data-grown]");
  if (known) {
    merge(known, fresh);
  } else {
    directory.append(fresh);
  }
}

const ends = new WeakMap();
setInterval(() => {
  for (const time of document.querySelectorAll("time[data-left]")) {
    if (ends.get(time)?.exact !== time.dateTime) {
      // by this browser's clock, which may be wrong
      ends.set(time, { exact: time.dateTime, at: Date.now() + 1000 * time.dataset.left });
    }
    time.textContent = span(Math.max(0, Math.round((ends.get(time).at - Date.now()) / 1000)));
  }
}, 1000);

function span(seconds) {
  if (seconds < 120) {
    return seconds + " s";
  }
  if (seconds < 7200) {
    return Math.floor(seconds / 60) + " min";
  }
  return seconds < 172800 ? Math.floor(seconds / 3600) + " h" : Math.floor(seconds / 86400) + " days";
}

// Takes over what differs, and leaves the rest alone: what somebody has opened, selected or focused stays so, and
// an open form stays as it was when they began to fill it in.
function merge(old, fresh) {
  const kept = new Set();
  parts(fresh).forEach((wanted, i) => {
    const known = parts(old).find((node) => !kept.has(node) && sameKind(node, wanted));
    const place = parts(old)[i] ?? null;
    if (!known) {
      wanted.classList?.toggle("fresh", wanted.localName === "li");
      old.insertBefore(wanted, place);
      kept.add(wanted);
      return;
    }
    if (known !== place) {
      old.insertBefore(known, place);
    }
    kept.add(known);
    update(known, wanted);
  });
  parts(old).filter((node) => !kept.has(node) && !node.dataset?.grown).forEach((node) => node.remove());
}

function update(known, wanted) {
  if (known.nodeType === Node.TEXT_NODE) {
    if (known.data !== wanted.data) {
      known.data = wanted.data;
    }
  } else if (known.outerHTML !== wanted.outerHTML && !known.matches("details.card[open]")) {
    for (const { name, value } of wanted.attributes) {
      if (known.getAttribute(name) !== value) {
        known.setAttribute(name, value);
      }
    }
    merge(known, wanted);
  }
}

// What there is to see: the blanks between elements are not.
function parts(element) {
  return [...element.childNodes].filter((node) => node.nodeType !== Node.TEXT_NODE || node.data.trim());
}

function sameKind(one, other) {
  return one.nodeType === other.nodeType && one.nodeName === other.nodeName && one.id === other.id;
}
