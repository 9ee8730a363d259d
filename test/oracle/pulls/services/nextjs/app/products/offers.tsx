"use client";
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";

type Offer = { number: number; text: string };

export default function Offers({ visit, first }: { visit: string; first: Offer[] }): ReactNode {
  const queryFn = (): Promise<Offer[]> => fetch(`/api/offers/${visit}`).then(reply => reply.json());
  const { data } = useQuery({ queryKey: ["offers", visit], queryFn, initialData: first });
  return <ul>{data.map(offer => <li key={offer.number}>{offer.text}</li>)}</ul>;
}
