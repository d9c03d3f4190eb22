// Adds hover values and zoom to the timelines of a page, which are complete without this script. All timelines of a
// page have the same axes, and zoom together. Text from results is only ever assigned to textContent.
"use strict";

/**
 * Times are in seconds, and positions in the units of the SVG.
 * @typedef {"seconds" | "bytes" | "rate" | "count" | "share"} Quantity
 * @typedef {{name: string, quantity: Quantity, points: number[], spans: [number, number, string][]}} Row
 * @typedef {{left: number, right: number, top: number, bottom: number, font: number,
 *     panels: {top: number, bottom: number, title: string}[]}} Box
 * @typedef {{quantity: Quantity, units: [number, number, string][], plot: string, rows: number[]}} Panel
 * @typedef {{shown: number, end: number, scenarioEnd: number, boxes: Box[], rows: Row[], panels: Panel[]}} Timeline
 *     The final checks are drawn between `shown` and `end`. There is a box for each SVG of the figure.
 * @typedef {{svg: SVGSVGElement, box: Box, ticks: Element, cursor: Element, levels: Element,
 *     titles: (Element | undefined)[],
 *     shapes: {element: Element, attribute: string, value: string}[]}} Picture
 */

const ZOOM_MAX = 400; // gnuplot rounds positions to 0.01 pixels.
const DRAG_MIN_PIXELS = 8, REACH_PIXELS = 4, TEXTS_MAX = 4, KEY_STEPS = 50;
/** @type {[number, number, string][]} The least value for which a unit is used, its size and its name. */
const TIME_UNITS = [[3 * 86400, 86400, "days"], [3 * 3600, 3600, "h"], [600, 60, "min"], [1, 1, "s"], [0, 1e-3, "ms"]];

/** The part of the time axis that is shown. */
const view = { from: 0, to: 0 };
/** @type {(() => void)[]} */
const redraws = [];
/** @type {Timeline[]} */
const timelines = [];

/** @param {number} value @param {Quantity} quantity */
function formatValue(value, quantity) {
    /** @param {number} number */
    const round = (number) => number >= 100 ? Math.round(number) : Number(number.toPrecision(3));
    if (quantity === "share") return `${Math.round(100 * value)} %`;
    if (quantity === "count") return String(Math.round(value));
    if (quantity === "seconds") {
        const [, size, name] = timeUnit(value || 1);
        return `${round(value / size)} ${name}`;
    }
    const power = Math.min(Math.floor(Math.log2(Math.max(value, 1)) / 10), 4);
    return `${round(value / 1024 ** power)} ${["B", "KiB", "MiB", "GiB", "TiB"][power]}${quantity === "rate" ? "/s" : ""}`;
}

/** @param {number} seconds */
function timeUnit(seconds) {
    return TIME_UNITS.find(([least]) => seconds >= least) ?? TIME_UNITS[0];
}

/** Formats a time with the precision that the zoom resolves. @param {number} time */
function formatTime(time) {
    const [, size, name] = timeUnit(view.to);
    const decimals = Math.ceil(Math.log10(500 * size / (view.to - view.from)));
    return `${Number((time / size).toFixed(Math.min(Math.max(decimals, 0), 9)))} ${name}`;
}

/** Returns the value of a curve, and the texts of the spans within `reach` of a time.
 * @param {Row} row @param {number} time @param {number} reach */
function describeRow({ quantity, points, spans }, time, reach) {
    const at = points.findIndex((to, index) => index % 2 === 0 && index > 0 && to >= time && to > points[index - 2]);
    const [start, first, end, last] = points.slice(at - 2, at + 2);
    const value = at > 0 && start <= time ? first + (last - first) * (time - start) / (end - start) : undefined;
    // A span that is too short to point at is found from nearby.
    const near = [...new Set(spans.filter(([from, to]) => {
        const margin = to - from < reach ? reach : 0;
        return from - margin <= time && time <= to + margin;
    }).map((span) => span[2]))];
    if (near.length > TEXTS_MAX) near.splice(TEXTS_MAX, Infinity, `${near.length - TEXTS_MAX} more`);
    if (value !== undefined && quantity !== "seconds") near.push(formatValue(value, quantity));
    if (value && quantity === "seconds") near.unshift(`${formatValue(value, quantity)} stale`);
    return near.join("; ");
}

/** @param {Element} parent @param {string} tag @param {Record<string, string | number>} attributes */
function append(parent, tag, attributes = {}, text = "") {
    const element = parent.appendChild(document.createElementNS(parent.namespaceURI, tag));
    for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, String(value));
    element.textContent = text;
    return element;
}

/** @param {Box} box @param {number} time */
function positionOf(box, time) {
    return box.left + (time - view.from) / (view.to - view.from) * (box.right - box.left);
}

/** Clips the data of an SVG to its axes, and remembers where gnuplot drew them.
 * @param {SVGSVGElement} svg @param {Box} box @param {string} id @returns {Picture} */
function preparePicture(svg, box, id) {
    append(append(svg, "clipPath", { id }), "rect",
        { x: box.left - 2, y: 0, width: box.right - box.left + 4, height: "100%" });
    for (const group of svg.querySelectorAll(".data")) group.setAttribute("clip-path", `url(#${id})`);
    const shapes = ["d", "points", "transform"].flatMap((attribute) =>
        [...svg.querySelectorAll(`.data [${attribute}]`)].map((element) =>
            ({ element, attribute, value: element.getAttribute(attribute) ?? "" })));
    const ticks = append(svg, "g", { class: "zoomed-ticks", "font-size": box.font });
    svg.querySelector(".ticks")?.before(ticks);
    const cursor = append(svg, "rect", { class: "cursor", y: box.top, height: box.bottom - box.top });
    const levels = append(svg, "g", { class: "levels", "font-size": box.font });
    ticks.before(levels);
    const texts = [...svg.querySelectorAll("text")];
    const titles = box.panels.map(({ title }) => texts.find((text) => text.textContent === title));
    return { svg, box, shapes, ticks, cursor, levels, titles };
}

/** Rounds up to 1, 2 or 5 times a power of ten. @param {number} least */
function roundStep(least) {
    const power = 10 ** Math.floor(Math.log10(least));
    return power * ([1, 2, 5].find((factor) => factor * power >= least) ?? 10);
}

/** Returns the times and values of a curve, cut at the edges of the view. @param {Timeline} data @param {number} row */
function visiblePoints({ rows, shown }, row) {
    const points = rows[row].points, visible = [];
    for (let at = 0; at + 3 < points.length; at += 2) {
        const [start, first, end, last] = points.slice(at, at + 4);
        const from = Math.max(start, view.from), to = Math.min(end, view.to, shown);
        const slope = end > start ? (last - first) / (end - start) : 0;
        if (from <= to) visible.push([from, first + slope * (from - start)], [to, last - slope * (end - to)]);
    }
    return visible;
}

/** Returns the greatest visible value in all timelines, or 1 if all are 0. @param {Quantity} quantity */
function highestVisible(quantity) {
    if (quantity === "share") return 1; // A resource must only look full if it is.
    return timelines.flatMap((data) => data.panels.filter((panel) => panel.quantity === quantity)
        .flatMap(({ rows }) => rows.flatMap((row) => visiblePoints(data, row))))
        .reduce((highest, [, value]) => Math.max(highest, value), 0) || 1;
}

/** Fits the vertical axis of a panel to the view. The curves are drawn from their values, because gnuplot's positions
 * are too coarse for milliseconds on an axis of hours.
 * @param {Picture} picture @param {Timeline} data @param {number} index */
function rescalePanel({ svg, box, levels, titles }, data, index) {
    const { quantity, units, plot, rows } = data.panels[index], { top, bottom, title } = box.panels[index];
    const highest = 1.04 * highestVisible(quantity), scale = (bottom - top) / highest;
    const [, size, name] = units.filter(([least]) => least <= highest).at(-1) ?? units[0];
    titles[index]?.replaceChildren(title.replace(/\([^(]*$/, `(${name})`));
    const step = roundStep(box.font / 0.6 / scale / size);
    for (let level = 0; level * size <= highest; level += step) {
        const y = bottom - level * size * scale;
        append(levels, "path", { d: `M${box.left},${y}H${box.right}` });
        append(levels, "text", { x: box.left - 0.7 * box.font, y }, String(Number(level.toPrecision(6))));
    }
    // A panel without filled curves begins with an empty group.
    const groups = [...svg.querySelectorAll(`[data-plot="${plot}"]`)].slice(-rows.length);
    for (const [at, row] of rows.entries()) {
        const points = visiblePoints(data, row).map(([time, value]) => [positionOf(box, time), bottom - value * scale]);
        // gnuplot splits a long curve into several elements. The first one gets all points.
        groups[at].querySelectorAll("path, polygon").forEach((element, part) => {
            const line = part > 0 ? "" : points.join(" ");
            if (element.tagName === "path") element.setAttribute("d", line && `M${line}`);
            else element.setAttribute("points", line && `${points[0][0]},${bottom} ${line} ${points.at(-1)?.[0]},${bottom}`);
        });
    }
}

/** @param {Picture} picture @param {Timeline} data */
function drawView(picture, data) {
    const { svg, box, shapes, ticks, levels, titles } = picture;
    const isZoomed = view.to - view.from < data.end, scale = data.end / (box.right - box.left);
    for (const { element, attribute, value } of shapes) {
        element.setAttribute(attribute, !isZoomed ? value : value.replace(/-?[\d.]+(?=,)/g,
            (x) => positionOf(box, (Number(x) - box.left) * scale).toFixed(2)));
    }
    svg.classList.toggle("zoomed", isZoomed);
    levels.replaceChildren();
    box.panels.forEach(({ title }, index) =>
        isZoomed ? rescalePanel(picture, data, index) : titles[index]?.replaceChildren(title));
    ticks.replaceChildren();
    const least = (view.to - view.from) * 7 * box.font / (box.right - box.left), size = timeUnit(view.to)[1];
    const step = size * roundStep(least / size);
    for (let index = Math.ceil(view.from / step); isZoomed && index * step <= Math.min(view.to, data.shown); index++) {
        const x = positionOf(box, index * step);
        append(ticks, "path", { d: `M${x},${box.top}V${box.bottom}` });
        for (const y of [box.top - 0.4 * box.font, box.bottom + 1.3 * box.font]) {
            append(ticks, "text", { x, y }, formatTime(index * step));
        }
    }
}

/** Shows a range in all timelines, moved and resized to fit the axis.
 * @param {number} from @param {number} to @param {Timeline} data */
function setView(from, to, data) {
    const length = Math.min(Math.max(to - from, data.end / ZOOM_MAX), data.end);
    view.from = Math.max(0, Math.min((from + to - length) / 2, data.end - length));
    view.to = view.from + length;
    for (const redraw of redraws) redraw();
}

/** @param {Element} tip @param {Timeline} data @param {number} time @param {number} reach */
function fillTip(tip, data, time, reach) {
    const isFinal = time > data.shown, isOver = isFinal || time > data.scenarioEnd;
    tip.replaceChildren();
    append(tip, "b", {}, !isOver ? formatTime(time)
        : `${isFinal ? "Final checks, after" : "After"} the scenario's end at ${formatValue(data.scenarioEnd, "seconds")}`);
    for (const row of data.rows) {
        const text = isFinal
            ? describeRow({ ...row, points: [], spans: row.spans.filter(([from]) => from > data.shown) }, time, Infinity)
            : describeRow({ ...row, spans: row.spans.filter(([from]) => from <= data.shown) }, time, reach);
        if (text === "") continue;
        append(tip, "span", { class: "soft" }, row.name);
        append(tip, "span", {}, text);
    }
}

/** @param {HTMLElement} figure @param {number} number */
function enhance(figure, number) {
    const data = /** @type {Timeline} */ (JSON.parse(figure.dataset.timeline ?? ""));
    timelines.push(data);
    const pictures = [...figure.querySelectorAll("svg")].map((svg, index) =>
        preparePicture(svg, data.boxes[index], `clip-${number}-${index}`));
    const shown = () => pictures.find(({ svg }) => svg.getBoundingClientRect().width > 0) ?? pictures[0];
    const controls = append(figure, "div", { class: "controls" });
    figure.prepend(controls);
    const tip = /** @type {HTMLElement} */ (append(figure, "div", { class: "tip", role: "status" }));
    /** @type {number | undefined} */
    let cursorTime;
    /** @type {{x: number, time: number} | undefined} */
    let drag;

    /** Returns the left edge and the width of the axis on the screen. */
    function axisOnScreen() {
        const { svg, box } = shown(), place = svg.getBoundingClientRect();
        const scale = place.width / svg.viewBox.baseVal.width;
        return [place.left + box.left * scale, (box.right - box.left) * scale];
    }

    /** @param {PointerEvent} event */
    function timeOf(event) {
        const [left, width] = axisOnScreen();
        return view.from + Math.min(Math.max((event.clientX - left) / width, 0), 1) * (view.to - view.from);
    }

    /** Shows the values at a time, or hides them. `y` is a position on the screen.
     * @param {number} [time] */
    function point(time, y = innerHeight / 2) {
        cursorTime = time;
        figure.classList.toggle("pointed", time !== undefined);
        if (time === undefined) return;
        const { box, cursor } = shown(), [left, width] = axisOnScreen(), length = view.to - view.from;
        const ends = [positionOf(box, time), positionOf(box, drag?.time ?? time)];
        cursor.setAttribute("x", String(Math.min(...ends)));
        cursor.setAttribute("width", String(Math.abs(ends[0] - ends[1]) + 0.01));
        fillTip(tip, data, time, REACH_PIXELS * length / width);
        const place = figure.getBoundingClientRect(), x = left + (time - view.from) / length * width - place.left;
        const beside = x > place.width / 2 ? x - 16 - tip.offsetWidth : x + 16;
        const top = Math.min(y - tip.offsetHeight / 2, Math.min(innerHeight, place.bottom) - tip.offsetHeight);
        tip.style.left = `${Math.max(0, Math.min(beside, place.width - tip.offsetWidth - 2))}px`;
        tip.style.top = `${Math.max(top, controls.getBoundingClientRect().bottom, 0) - place.top}px`;
    }

    /** Scrolls the charts out from under the values, if these are at the bottom of a narrow screen. */
    function uncoverCharts() {
        if (getComputedStyle(tip).position !== "sticky") return;
        const { svg, box } = shown(), place = svg.getBoundingClientRect();
        const height = (box.panels[box.panels.length - 1].bottom + box.font) * place.width / svg.viewBox.baseVal.width;
        scrollBy(0, Math.max(0, Math.min(place.top, place.top + height + tip.offsetHeight - innerHeight)));
    }

    /** @param {number} factor */
    function zoom(factor) {
        const centre = cursorTime ?? (view.from + view.to) / 2, half = (view.to - view.from) / factor / 2;
        setView(centre - half, centre + half, data);
    }

    /** @param {number} share of the view */
    function pan(share) {
        const shift = share * (view.to - view.from);
        setView(view.from + shift, view.to + shift, data);
    }

    /** @param {number} direction */
    function moveCursor(direction) {
        const next = (cursorTime ?? view.from) + direction * (view.to - view.from) / KEY_STEPS;
        if (next < view.from || next > view.to) pan(direction / 2);
        point(Math.min(Math.max(next, view.from), view.to));
    }

    /** @type {[string, () => void, () => boolean][]} A label, an action, and whether it would change anything. */
    const actions = [
        ["Zoom in", () => zoom(2), () => view.to - view.from > 1.001 * data.end / ZOOM_MAX],
        ["Zoom out", () => zoom(0.5), () => view.to - view.from < data.end],
        ["Earlier", () => pan(-0.5), () => view.from > 0],
        ["Later", () => pan(0.5), () => data.end - view.to > 1e-9 * data.end],
        ["Show all", () => setView(0, data.end, data), () => view.to - view.from < data.end],
    ];
    const buttons = actions.map(([label, act]) => {
        const button = append(controls, "button", { type: "button" }, label);
        button.addEventListener("click", act);
        return button;
    });
    append(controls, "span", { class: "soft" }, "Point for values, drag to zoom. Keys: \u2190 \u2192 + \u2212 0");
    const updateButtons = () => buttons.forEach((button, index) =>
        button.setAttribute("aria-disabled", String(!actions[index][2]())));
    redraws.push(() => {
        for (const picture of pictures) drawView(picture, data);
        updateButtons();
        point(cursorTime !== undefined && view.from <= cursorTime && cursorTime <= view.to ? cursorTime : undefined);
    });

    /** @type {Record<string, (() => void) | undefined>} */
    const keys = { ArrowLeft: () => moveCursor(-1), ArrowRight: () => moveCursor(1), "+": actions[0][1],
        "=": actions[0][1], "-": actions[1][1], 0: actions[4][1], Escape: () => point() };
    figure.tabIndex = 0;
    figure.addEventListener("keydown", (event) => {
        const act = event.ctrlKey || event.metaKey || event.altKey ? undefined : keys[event.key];
        if (act) event.preventDefault();
        act?.();
    });
    figure.addEventListener("blur", (event) => {
        if (!(event.relatedTarget instanceof Node && figure.contains(event.relatedTarget))) point();
    });
    for (const { svg } of pictures) {
        svg.addEventListener("pointerdown", (event) => {
            if (event.button !== 0) return;
            drag = { x: event.clientX, time: timeOf(event) };
            svg.setPointerCapture(event.pointerId);
            point(drag.time, event.clientY);
        });
        svg.addEventListener("pointermove", (event) => point(timeOf(event), event.clientY));
        svg.addEventListener("pointerup", (event) => {
            const times = drag && Math.abs(event.clientX - drag.x) >= DRAG_MIN_PIXELS && [drag.time, timeOf(event)];
            drag = undefined;
            point(times ? undefined : timeOf(event), event.clientY);
            if (times) setView(Math.min(...times), Math.max(...times), data);
            else uncoverCharts();
        });
        svg.addEventListener("pointercancel", () => point(drag = undefined));
        // The values stay after a tap, since a finger leaves at once.
        svg.addEventListener("pointerleave", (event) => event.pointerType === "touch" || point());
    }
    view.to = data.end;
    updateButtons();
}

[...document.querySelectorAll("figure")].filter((figure) => figure.dataset.timeline).forEach(enhance);
