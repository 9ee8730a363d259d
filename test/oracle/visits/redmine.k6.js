import http from "k6/http";
import { check, fail } from "k6";
import exec from "k6/execution";
const users = open("users.csv").trim().split("\n").slice(1).map((line) => line.split(","));
const manual = http.file(open("manual.txt", "b"), "manual.txt", "text/plain");
export const options = {
  maxRedirects: 0,
  scenarios: { soak: { executor: "constant-arrival-rate", rate: 1, duration: "70s", preAllocatedVUs: 10 } },
  thresholds: { checks: ["rate>0.99"], "http_req_duration{name:create}": ["p(90)<3000"] },
};
const must = (reply, status) => (check(reply, { status: (r) => r.status === status }) ? reply : fail(reply.url));
export default function () {
  const visit = exec.scenario.iterationInTest;
  const [username, password] = users[visit % users.length];
  let token = must(http.get(`${__ENV.URL}/login`), 200).html("[name=authenticity_token]").attr("value");
  must(http.post(`${__ENV.URL}/login`, { username, password, authenticity_token: token }), 302);
  token = must(http.get(`${__ENV.URL}/projects/harbour/issues/new`), 200).html("[name=csrf-token]").attr("content");
  const issue = { "issue[subject]": `visit k6 ${visit}`, authenticity_token: token };
  const created = must(http.post(`${__ENV.URL}/projects/harbour/issues`, issue, { tags: { name: "create" } }), 302);
  const url = `${__ENV.URL}/issues/${created.headers.Location.match(/\/issues\/(\d+)/)[1]}`;
  check(must(http.get(url, { tags: { name: "read" } }), 200), { subject: (r) => r.body.includes("<h3>visit ") });
  const upload = { _method: "patch", "attachments[1][file]": manual, authenticity_token: token };
  must(http.post(url, upload, { tags: { name: "upload" } }), 302);
}
