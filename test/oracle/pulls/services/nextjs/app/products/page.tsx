import { randomBytes } from "node:crypto";
import type { ReactNode } from "react";
import Offers from "./offers";

export default function Products(): ReactNode {
  const visit = randomBytes(4).toString("hex");
  const first = Array.from({ length: 5 }, (_, number) => ({ number, text: `Offer ${number} for visit ${visit}.` }));
  return <main><h1>Products</h1><Offers visit={visit} first={first} /></main>;
}
