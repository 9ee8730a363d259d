/** @type {import("next").NextConfig} */
export default {
  output: "standalone",
  outputFileTracingRoot: import.meta.dirname,
  images: { unoptimized: true },
  experimental: { cpus: 1 },
};
