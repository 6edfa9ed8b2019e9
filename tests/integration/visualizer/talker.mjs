// A node whose words look like markup, and which ends at its second timer with more of them.
import process from "node:process";
import { createInterface } from "node:readline";

const words = `</script><b id="x">bold</b> & <!-- "quoted" ; %% #35; {{album}} ]]>\nend`;
let timers = 0;
for await (const line of createInterface({ input: process.stdin })) {
  const { event } = JSON.parse(line);
  if (event === "timer" && (timers += 1) === 2) {
    console.error(words);
    process.exit(1);
  }
  const timer = { set_timer: { timer: { type: "ElectionTimeout" }, after_ns: 100000000 } };
  console.log(JSON.stringify({ effects: ["start", "timer"].includes(event) ? [{ note: words }, timer] : [] }));
}
