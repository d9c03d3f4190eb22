// Looks at the pages in all frames of test_browser.sh, and writes down what a reader would stumble over.
"use strict";

/** @type {string[]} */
const found = [];

/** @param {Element} element */
function isShown(element) {
    const box = element.getBoundingClientRect();
    return box.width > 0 && box.height > 0;
}

/** @param {HTMLIFrameElement} frame @param {string} what @param {Element} element */
function say(frame, what, element) {
    found.push(frame.title + ": " + what + ": " + element.textContent.trim().slice(0, 60));
}

/** @param {HTMLIFrameElement} frame @param {Document} page */
function lookAtPlots(frame, page) {
    for (const plot of page.querySelectorAll("svg.plot")) {
        const whole = plot.getBoundingClientRect();
        const labels = [...plot.querySelectorAll("text")].filter(isShown);
        const boxes = labels.map((label) => label.getBoundingClientRect());
        boxes.forEach((box, at) => {
            if (box.left < whole.left - 1 || box.right > whole.right + 1 || box.top < whole.top - 1 ||
                box.bottom > whole.bottom + 1) {
                say(frame, "a label is cut off", labels[at]);
            }
            const other = boxes.findIndex((next, place) => place > at && next.left < box.right - 2 &&
                next.right > box.left + 2 && next.top < box.bottom - 4 && next.bottom > box.top + 4);
            if (other >= 0) {
                say(frame, "a label lies on \"" + labels[other].textContent + "\"", labels[at]);
            }
        });
    }
}

/** @param {string} colour */
function numbersOf(colour) {
    return (colour.match(/[\d.]+/g) || []).map(Number);
}

/** @param {string} colour */
function brightness(colour) {
    const parts = numbersOf(colour).slice(0, 3).map((part) => part / 255)
        .map((part) => part <= 0.03928 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4);
    return 0.2126 * parts[0] + 0.7152 * parts[1] + 0.0722 * parts[2];
}

/** @param {Window} view @param {Element} element @returns {string} */
function groundOf(view, element) {
    const colour = view.getComputedStyle(element).backgroundColor;
    return numbersOf(colour)[3] === 0 && element.parentElement ? groundOf(view, element.parentElement) : colour;
}

// Texts within bars stand on the colour of the bar, which is not looked for.
/** @param {HTMLIFrameElement} frame @param {Document} page */
function lookAtColours(frame, page) {
    const view = /** @type {Window} */ (frame.contentWindow);
    for (const element of page.querySelectorAll("h1, h2, p, dt, dd, th, td, code, pre, span, svg.plot text")) {
        const style = view.getComputedStyle(element);
        const text = brightness(element.localName === "text" ? style.fill : style.color);
        const ground = brightness(groundOf(view, element));
        const contrast = (Math.max(text, ground) + 0.05) / (Math.min(text, ground) + 0.05);
        if (isShown(element) && contrast < 4.5 && !/^\d+ %$/.test(element.textContent)) {
            say(frame, "too pale (" + contrast.toFixed(1) + ")", element);
        }
    }
}

/** @param {HTMLIFrameElement} frame */
function look(frame) {
    const page = /** @type {Document} */ (frame.contentDocument);
    page.querySelectorAll("details").forEach((section) => { section.open = true; });
    if (page.documentElement.scrollWidth > page.documentElement.clientWidth) {
        found.push(frame.title + ": the page is wider than its window");
    }
    for (const name of page.querySelectorAll(".name")) {
        const words = page.createRange();
        words.selectNodeContents(name);
        /* A link inside has a place of its own, on the same line. */
        const lines = new Set(Array.from(words.getClientRects(), (place) => Math.round(place.top)));
        /* On a phone, the main table of a report wraps the labels of its rows, so that it need not scroll. */
        const mayWrap = frame.clientWidth < 1000 && name.matches(".report > section th");
        if (lines.size > 1 && !mayWrap) {
            say(frame, "a name is broken", name);
        }
    }
    for (const part of page.querySelectorAll("*")) {
        const canScroll = part.scrollWidth > part.clientWidth + 1 && part.clientWidth > 0 &&
            getComputedStyle(part).overflowX === "auto";
        if (canScroll && /** @type {HTMLElement} */ (part).tabIndex < 0) {
            say(frame, "cannot be scrolled by keyboard", part);
        }
    }
    for (const table of page.querySelectorAll("table")) {
        if (!table.querySelector("thead th[scope=col]")) {
            say(frame, "a table without a head", table);
        }
    }
    if (frame.clientWidth >= 1000) {
        for (const news of page.querySelectorAll(".scroll .bad")) {
            const scroll = /** @type {Element} */ (news.closest(".scroll"));
            if (news.getBoundingClientRect().right > scroll.getBoundingClientRect().right + 1) {
                say(frame, "bad news out of sight", news);
            }
        }
    }
    for (const head of page.querySelectorAll(".scroll th")) {
        const edge = /** @type {Element} */ (head.closest(".scroll")).getBoundingClientRect().right;
        if (head.textContent === "what happened" && head.getBoundingClientRect().left > edge - 90) {
            say(frame, "out of sight", head);
        }
    }
    lookAtPlots(frame, page);
    lookAtColours(frame, page);
}

addEventListener("load", () => {
    const frames = [...document.querySelectorAll("iframe")];
    frames.forEach(look);
    const output = /** @type {Element} */ (document.getElementById("found"));
    output.textContent = [...found, frames.length + " pages", ""].join("\n");
});
