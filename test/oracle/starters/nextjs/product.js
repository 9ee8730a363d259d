import { Suspense } from "react";

async function Parts({ params }) {
  const { id } = await params;
  return Array.from({ length: 30 }, (_, i) => <li key={i}>Part {i + 1} of crane {id}</li>);
}

export default function Product({ params }) {
  return <ul><Suspense><Parts params={params} /></Suspense></ul>;
}
