const products = Array.from({ length: 500 }, (_, id) => ({ id, name: `Crane ${id}` }));

export function GET(request) {
  const text = request.nextUrl.searchParams.get("q") ?? "";
  return Response.json(products.filter((product) => product.name.includes(text)));
}
