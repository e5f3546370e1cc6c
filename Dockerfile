# The tool for a Job or CronJob. The same image serves as --sidecar-image.
# Build it from a checkout, or from the directory of the installed package.
FROM node:26-alpine AS package
WORKDIR /source
COPY . .
RUN if [ -d packages ]; then npm ci && npm pack; else npm pack --ignore-scripts; fi

FROM node:26-alpine
RUN apk add --no-cache kubectl nftables iproute2 ethtool
COPY --from=package /source/qflow-chaos-*.tgz /tmp/package.tgz
RUN npm install --global /tmp/package.tgz && npm cache clean --force && rm /tmp/package.tgz
USER 1000
WORKDIR /home/node
ENTRYPOINT ["qflow-chaos"]
