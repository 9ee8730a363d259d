// A shop with Next.js. RELEASE chooses what a pull request changed: see ../../README.md.
import type { ReactNode } from "react";
import Providers from "./providers";

export const dynamic = "force-dynamic";

export default function Layout({ children }: { children: ReactNode }): ReactNode {
  const sharesClient = process.env.RELEASE === "shared-client";
  return <html lang="en"><body><Providers sharesClient={sharesClient}>{children}</Providers></body></html>;
}
