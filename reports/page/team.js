"use strict";
// Sorts, filters and opens the rows of the team's page. Each workload is a tbody: its row, and its details.
(() => {
  /** @type {(id: string) => HTMLInputElement} */
  const control = (id) => /** @type {HTMLInputElement} */ (document.getElementById(id));
  const table = /** @type {HTMLTableElement} */ (document.getElementById("workloads"));
  const heads = [...table.rows[0].cells];
  const workloads = [...table.tBodies];

  /** @returns {void} */
  function filter() {
    const words = control("find").value.toLowerCase().split(" ");
    const basis = control("basis").value;
    for (const workload of workloads) {
      const data = workload.dataset;
      const named = words.every((word) => data.name?.toLowerCase().includes(word));
      const based = basis === "" || data.basis === basis;
      const risky = !control("risky").checked || "risky" in data;
      const worth = !control("worth").checked || "worth" in data;
      workload.hidden = !(named && based && risky && worth);
    }
    const shown = workloads.filter((workload) => !workload.hidden);
    control("shown").value = `${shown.length} of ${workloads.length} workloads`;
  }

  /**
   * Numbers begin with the largest, and text with A. What is not known stays last in both directions.
   * @param {HTMLTableCellElement} head
   * @returns {void}
   */
  function sortBy(head) {
    const cells = workloads.map((workload) => ({workload, cell: workload.rows[0].cells[head.cellIndex]}));
    const numeric = cells.some(({cell}) => "sort" in cell.dataset);
    const ascending = head.ariaSort === null ? !numeric : head.ariaSort === "descending";
    const keyed = cells.map(({workload, cell}) => ({workload, key: cell.dataset.sort ?? cell.textContent ?? ""}));
    keyed.sort((a, b) => {
      const order = numeric ? Number(a.key) - Number(b.key) : a.key.localeCompare(b.key);
      return Number(a.key === "") - Number(b.key === "") || (ascending ? order : -order);
    });
    heads.forEach((other) => other.removeAttribute("aria-sort"));
    head.ariaSort = ascending ? "ascending" : "descending";
    table.append(...keyed.map(({workload}) => workload));
  }

  for (const head of heads) {
    head.addEventListener("click", () => sortBy(head));
  }
  for (const workload of workloads) {
    const [row, details] = workload.rows;
    row.addEventListener("click", () => {
      details.hidden = !details.hidden;
      row.querySelector("button")?.setAttribute("aria-expanded", String(!details.hidden));
    });
  }
  for (const id of ["find", "basis", "risky", "worth"]) {
    control(id).addEventListener("input", filter);
  }
  filter();
})();
