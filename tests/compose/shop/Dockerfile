FROM localhost/bed/node:1
RUN ["/bin/busybox", "rm", "-r", "/bin"]
COPY server.mjs /app/
CMD ["node", "/app/server.mjs"]
