// Refreshes the page in place, and copies commands. The pages also work without it.
"use strict";

const pause = document.getElementById("pause");
const lost = document.getElementById("lost");
const focusable = "a[href], button, [tabindex]";
let isPaused = false;
let refreshedAt = new Date();

function replace(old, fresh) {
  const focused = [...old.querySelectorAll(focusable)].indexOf(document.activeElement);
  const target = document.activeElement.getAttribute("href");
  const offsets = [...old.querySelectorAll(".scroll")].map(region => region.scrollLeft);
  old.replaceChildren(...fresh.childNodes);
  old.querySelectorAll(".scroll").forEach((region, i) => { region.scrollLeft = offsets[i] ?? 0; });
  if (focused >= 0) {
    const all = [...old.querySelectorAll(focusable)];
    const isSame = element => element?.getAttribute("href") === target;
    (isSame(all[focused]) ? all[focused] : all.find(isSame) ?? all[focused])?.focus({ preventScroll: true });
  }
}

function warn(cause) {
  lost.textContent = `${cause} This page is from ${refreshedAt.toLocaleTimeString()}.`;
  lost.hidden = false;
  document.body.classList.add("outdated");
}

async function refresh() {
  if (isPaused || !getSelection().isCollapsed) {
    if (Date.now() - refreshedAt > 20000)
      warn(isPaused ? "Updates are paused." : "Updates are paused while text is selected.");
    return;
  }

  try {
    const response = await fetch(location.href, { signal: AbortSignal.timeout(5000) });
    const text = await response.text();
    if (!response.ok)
      return warn(text);
    const page = new DOMParser().parseFromString(text, "text/html");
    for (const old of document.querySelectorAll("[data-live]"))
      replace(old, page.getElementById(old.id));
    document.title = page.title;
    refreshedAt = new Date();
    lost.hidden = true;
    document.body.classList.remove("outdated");
  } catch {
    warn("The console does not answer.");
  }
}

function schedule() {
  // A hidden tab does not ask, so that the console polls less often.
  const delay = document.querySelector("[data-pending]") ? 400 : 3000;
  setTimeout(async () => {
    if (!document.hidden)
      await refresh();
    schedule();
  }, delay);
}

document.addEventListener("visibilitychange", () => document.hidden || refresh());
document.addEventListener("click", async event => {
  if (event.target === pause) {
    isPaused = !isPaused;
    pause.textContent = isPaused ? "Resume updates" : "Pause updates";
  } else if (event.target.matches(".copy")) {
    await navigator.clipboard.writeText(event.target.previousElementSibling.textContent);
    event.target.textContent = "Copied";
  }
});
pause.hidden = false;
schedule();
