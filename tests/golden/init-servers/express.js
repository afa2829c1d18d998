// As servers.py, with Express: node express.js PORT
const app = require("express")();
app.use(require("express-prom-bundle")({ includeMethod: true, includePath: true }));
app.get("/healthz", (_, answer) => answer.send("ok"));
app.get("/items/:item", async (request, answer) => {
    await new Promise((done) => setTimeout(done, 20));
    if (request.params.item === "0")
        throw new Error("no such item");
    answer.send("item");
});
app.listen(Number(process.argv[2]), "127.0.0.1");
