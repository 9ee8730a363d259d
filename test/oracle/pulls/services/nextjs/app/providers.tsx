"use client";
import { QueryClient, QueryClientProvider } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";

/** All renders on the server share this client, so its cache keeps the query of each visit. */
const shared = new QueryClient();

export default function Providers(props: { sharesClient: boolean; children: ReactNode }): ReactNode {
  const [client] = useState(() => (props.sharesClient ? shared : new QueryClient()));
  return <QueryClientProvider client={client}>{props.children}</QueryClientProvider>;
}
