// Keeps the harness running while a test looks at one of its pages.
import { spawn } from "node:child_process";

/**
 * Starts `harness` and waits for the address that it prints.
 * @param {string[]} flags
 * @param {string} [folder] to work in
 * @returns {Promise<{ url: string, stop: () => Promise<number | null> }>} `stop` is ctrl-C; it returns the exit code
 */
export async function start(flags, folder) {
  const program = spawn(process.env.HARNESS ?? "build/release/bin/harness", flags, { cwd: folder });
  const ended = new Promise((resolve) => program.once("exit", resolve));
  let said = "";
  const url = await new Promise((resolve, reject) => {
    for (const stream of [program.stdout, program.stderr]) {
      stream.on("data", (text) => {
        said += text;
        const found = said.match(/http:\/\/[\d.]+:\d+\//);
        if (found) resolve(found[0]);
      });
    }
    ended.then((code) => reject(new Error(`harness ${flags.join(" ")} ended with ${code}: ${said}`)));
  });
  return {
    url,
    stop: async () => {
      program.kill("SIGINT");
      return /** @type {Promise<number | null>} */ (ended);
    },
  };
}
